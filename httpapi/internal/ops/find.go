// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"ferrite/httpapi/internal/nodefields"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

var (
	getNode  = policy.Must("node:get")
	listNode = policy.Must("node:list")
)

// Sees reports whether a node exists for the caller (A2).
func (c Caller) Sees(n *node.Node) bool { return getNode.Allows(c.Who, TargetOf(n)) }

// Finds reports whether a search may show a node that the caller has not named, with more than a list shows of it.
func Finds(who policy.Principal, n *node.Node) bool {
	return listNode.Allows(who, TargetOf(n)) && getNode.Allows(who, TargetOf(n))
}

// Lookup returns the node with a UUID or a name; nil = there is none that the caller may see (A2).
func (s *Site) Lookup(who policy.Principal, ident string) *node.Node {
	uuid := strings.ToLower(ident)
	if !wire.IsUUID(ident) {
		k, ok := s.Store.Holder("name/" + ident)
		if !ok || k.Kind != persistence.KindNode {
			return nil
		}
		uuid = k.ID
	}
	n, ok := s.Store.Node(uuid)
	if !ok || !getNode.Allows(who, TargetOf(n)) {
		return nil
	}
	return n
}

// FieldsFor returns the fields of package selector as a caller may read them.
func (s *Site) FieldsFor(who policy.Principal) nodefields.View {
	return nodefields.View{Lookups: s.Lookups, Who: who}
}

// SelectorFor returns a selector and its predicate for a caller. A term on a redacted field would reveal the field,
// so it matches no node on which the caller may not read it. The predicate may outlive the request.
func SelectorFor(fields nodefields.View, text string) (*selector.Selector, func(*node.Node) bool, error) {
	s, err := selector.Parse(text)
	if err != nil {
		return nil, nil, invalid("Invalid selector: %s", err)
	}
	if rule := fields.Denied(s.Fields()...); rule != nil {
		return nil, nil, Denied(rule, fields.Who)
	}
	s = s.Bind(fields.Lookups)
	readable := fields.Readable(s.Fields()...)
	return s, func(n *node.Node) bool { return s.Matches(n) && readable(n) }, nil
}

// Select is SelectorFor for a caller who tries the predicate on many nodes.
func (c Caller) Select(text string) (*selector.Selector, func(*node.Node) bool, error) {
	s, matches, err := SelectorFor(c.FieldsFor(c.Who), text)
	if err == nil && slices.ContainsFunc(s.Fields(), func(f selector.Field) bool { return f.Name == DriftField }) {
		err = c.AwaitDrift()
	}
	return s, matches, err
}

// EachReadable passes on the nodes on which a caller may read the fields of a selector (A2).
func (s *Site) EachReadable(who policy.Principal, sel *selector.Selector, add func(*node.Node)) {
	readable := s.FieldsFor(who).Readable(sel.Fields()...)
	s.Store.Nodes(nil, func(n *node.Node) bool {
		if Finds(who, n) && readable(n) {
			add(n)
		}
		return true
	})
}

// DriftField needs AwaitDrift, as a term and as a column.
const DriftField = "drift"

// driftWait leaves a request most of its time for its own work.
const driftWait = 30 * time.Second

// Drift compares nodes with their baselines.
type Drift interface {
	Ready() bool
	Await(ctx context.Context) error
}

// AwaitDrift comes before a request asks for the drift of many nodes, which would otherwise read their records without a deadline.
func (c Caller) AwaitDrift() error {
	if c.Drift == nil || c.Drift.Ready() {
		return nil
	}
	c.Leave()
	ctx, cancel := context.WithTimeout(context.Background(), min(driftWait, c.CommandWait))
	defer cancel()
	return c.Drift.Await(ctx)
}

// confirmedWait is how long a response waits for data that only the nodes' owners have.
const confirmedWait = 500 * time.Millisecond

// confirmedAtOnce bounds the nodes in one call to an owner. The reply takes about 80 bytes per node, 250 with health.
const confirmedAtOnce = 10_000

// AskOwners sends a question to each owner about its nodes, and waits for the replies. told may be called from several goroutines.
func AskOwners(commands Commands, meta node.Meta, byOwner map[string][]string, q node.GetConfirmed, told func(asked []string, reply node.Confirmed)) {
	ctx, cancel := context.WithTimeout(context.Background(), confirmedWait)
	defer cancel()
	var wg sync.WaitGroup
	for _, uuids := range byOwner {
		for part := range slices.Chunk(uuids, confirmedAtOnce) {
			q := q
			q.Nodes = part[1:]
			wg.Go(func() {
				reply, err := commands.Do(ctx, part[0], meta, q)
				if confirmed, ok := reply.(node.Confirmed); ok && err == nil {
					told(part, confirmed)
				}
			})
		}
	}
	wg.Wait()
}
