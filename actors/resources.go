// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"ferrite/actors/internal/allocator"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/notify"
	"ferrite/persistence"
)

// Resources changes the resources that belong to no node, and so to no actor: each change is stepped here and committed under the
// condition that the record is still the one that was stepped. Any member may do that. It may be used by several goroutines.
type Resources struct {
	Store   persistence.Store
	Encoder Encoder
	Logger  *slog.Logger
}

// resourceTries is how often a change is stepped again when the record moved on (S5).
const resourceTries = 3

// Change steps a request and commits what it decides, with its notices in the same entry (N1). The reply is the stored resource, nil
// when it was deleted. A node that starts to refer to a resource during its deletion is not detected, and keeps a dangling reference.
func (r *Resources) Change(ctx context.Context, meta node.Meta, m inventory.Change) (any, error) {
	key := persistence.Key{Kind: persistence.KindFor(m.Kind()), ID: m.UUID()}
	for range resourceTries {
		if err := persistence.RefuseRepeat(r.Store, meta.Receipt); err != nil {
			return nil, err
		}
		old, _ := r.Store.Get(key)
		if err := meta.If.Check(m.MsgName(), uint64(old.Rev)); err != nil {
			return nil, err
		}
		d, err := m.Step(node.Env{Now: time.Now().UTC(), Meta: meta}, inventory.Around{Nodes: r.nodes}, old.Value)
		events := encoded(r.Encoder, r.Logger, d.Notices)
		if err != nil {
			if len(events) > 0 {
				r.Store.Submit(persistence.Tx{Events: events, Line: requestLine(meta, m)}, func(node.Rev, error) {}) // best effort (N1)
			}
			return nil, err
		}
		tx := persistence.Tx{If: []persistence.Cond{{Key: key, Rev: old.Rev}}, Events: events, Line: requestLine(meta, m)}
		if d.Delete {
			tx.Del = []persistence.Key{key}
		} else {
			tx.Put = []persistence.Put{{Key: key, Value: d.Next, Uniq: d.Unique}}
		}
		persistence.AddReceipt(&tx, meta.Receipt)
		rev, err := r.Store.Commit(ctx, tx)
		var moved *persistence.Conflict
		var taken *persistence.NotUnique
		switch {
		case errors.As(err, &moved):
			continue
		case errors.As(err, &taken):
			return nil, m.Refusal(m.MsgName(), taken.Uniq)
		case errors.Is(err, persistence.ErrDiskLow), errors.Is(err, persistence.ErrTooBig): // the API knows them
			return nil, err
		case err != nil:
			return nil, &node.Error{Op: m.MsgName(), Kind: node.Unavailable, Text: err.Error(), Outcome: persistence.OutcomeOf(err)}
		case d.Delete:
			return nil, nil
		}
		return m.Stored(d.Next, rev), nil
	}
	return nil, &node.Error{Op: m.MsgName(), Kind: node.Unavailable, Text: key.ID + " changed three times while the request was made: try again"}
}

func (r *Resources) nodes(which func(*node.Node) bool) (n int) {
	r.Store.Nodes(nil, func(x *node.Node) bool {
		if which(x) {
			n++
		}
		return true
	})
	return n
}

// Allocator finds nodes for pending allocations. Only one conductor of a cluster may run it.
type Allocator struct {
	Store     persistence.Store
	Resources *Resources
	Do        func(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) // asks a node's owner
	KeptOut   func() map[string]bool                                                          // the UUIDs of free nodes that are too broken; nil = none are
	GateFacts func(*node.Node) node.Facts                                                     // nil = no machine has a second node
	Logger    *slog.Logger
}

// Run looks for nodes until ctx ends. Its own changes are not notified, because Ironic notifies only of API requests.
func (a *Allocator) Run(ctx context.Context) error {
	silent := &Resources{Store: a.Resources.Store, Encoder: mute{}, Logger: a.Resources.Logger}
	return (&allocator.Allocator{Store: a.Store, Resources: silent, Do: a.Do, KeptOut: a.KeptOut, GateFacts: a.GateFacts, Logger: a.Logger}).Run(ctx)
}

type mute struct{}

func (mute) Encode(node.Notice) ([]notify.Message, error) { return nil, nil }
