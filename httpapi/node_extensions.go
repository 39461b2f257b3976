// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"
	"sync"
	"time"

	"ferrite/httpapi/internal/ops"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// extended reports whether the client knows our extensions of Ironic's API.
func (r *request) extended() bool {
	return string(r.ctx.Request.Header.Peek(wire.HeaderExtensions)) == "1"
}

// nodeFields are the fields of a node that the request sees: all, or those that it names.
func (r *request) nodeFields(names []string) ([]*wire.Field[node.Node], error) {
	more, names := r.extensions(names)
	fields, err := chosen(wire.Nodes, names, r.minor())
	return append(slices.Clip(fields), more...), err
}

// hearsay holds the data that conductors have reported about their nodes.
type hearsay struct {
	mu     sync.Mutex // guards the maps during the remote calls
	at     map[string]time.Time
	health map[string]*node.Health
}

// here records this conductor's data about a node, and reports whether there is any.
func (k *hearsay) here(v *wire.View, uuid string) bool {
	if v.Confirmed != nil {
		if at := v.Confirmed(uuid); !at.IsZero() {
			k.at[uuid] = at
		}
	}
	if v.Health != nil {
		if h := v.Health(uuid); h != nil {
			k.health[uuid] = h
		}
	}
	return !k.at[uuid].IsZero() || k.health[uuid] != nil
}

// told records another conductor's reply about the requested nodes.
func (k *hearsay) told(asked []string, c node.Confirmed) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for i, uuid := range asked {
		if k.at[uuid] = c.All[uuid]; i == 0 {
			k.at[uuid] = c.At
		}
		if h, ok := c.Health[uuid]; ok {
			k.health[uuid] = &h
		}
	}
}

// askConfirmed fetches data for a response from the nodes' owners: locally, and with one call to each other conductor. A timeout counts as
// no data.
func (r *request) askConfirmed(nodes []*node.Node, fields []*wire.Field[node.Node]) {
	if !r.extended() && !r.ownPath() {
		return
	}
	wanted, health := false, false
	for _, f := range fields {
		owner, h := wire.OfOwner(f.Name)
		wanted, health = wanted || owner, health || h
	}
	if !wanted || r.view.Confirmed == nil && r.view.Health == nil {
		return
	}
	known := &hearsay{at: make(map[string]time.Time, len(nodes)), health: map[string]*node.Health{}}
	others := map[string][]string{}
	for _, n := range nodes {
		if known.here(&r.view, n.UUID) {
			continue
		}
		if owner := r.s.cfg.Members.OwnerOf(n); owner != "" && owner != r.s.cfg.Members.Self() {
			others[owner] = append(others[owner], n.UUID)
		}
	}
	if len(others) > 0 {
		r.leave()
		meta := node.Meta{RequestID: r.global, Minor: r.minor(), Rank: r.rank()}
		ops.AskOwners(r.s.cfg.Commands, meta, others, node.GetConfirmed{Health: health}, known.told)
	}
	r.view.Confirmed = func(uuid string) time.Time { return known.at[uuid] }
	r.view.Health = func(uuid string) *node.Health { return known.health[uuid] }
}

// extensions splits the requested names into extension fields and the rest.
func (r *request) extensions(names []string) ([]*wire.Field[node.Node], []string) {
	if !r.extended() {
		return nil, names
	}
	return wire.Extensions(names)
}
