// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"ferrite/cluster"
	"ferrite/cluster/command"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Hop brings a request to its node's owner, wherever that is (S6). In a lone conductor, which has no router, that is itself or
// nobody.
type Hop struct {
	Fleet  Fleet
	Place  *Placement
	Store  persistence.Store
	Router *cluster.Router // nil in a lone conductor

	sent, served, refused atomic.Uint64
}

// Fleet runs requests for the nodes that this conductor owns. Package actors implements it.
type Fleet interface {
	Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error)
}

// routeTime is how long a request looks for its owner before the client is told to try again.
const routeTime = 2 * time.Second

// Do is httpapi's Commands: here if the node is ours, else by one call to its owner.
func (h *Hop) Do(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) {
	if _, ok := m.(node.Release); ok { // S13: the receiving conductor handles it
		return h.Fleet.Do(ctx, uuid, meta, m)
	}
	end := time.Now().Add(routeTime)
	last := ""
	for try := 0; ; try++ {
		n, ok := h.Store.Node(uuid)
		if create, is := m.(node.CreateNode); is && !ok {
			n, ok = create.Node, true
		}
		if create, is := m.(inventory.CreateMachine); is && !ok {
			n, ok = create.Node, true
		}
		if !ok {
			return h.Fleet.Do(ctx, uuid, meta, m) // the fleet builds the error
		}
		wanted := h.as(n, m)
		to := h.Place.ownerFor(wanted, m)
		if to == h.Place.self {
			return h.Fleet.Do(ctx, uuid, meta, m)
		}
		if to == "" && !h.Place.serves(wanted) {
			return nil, h.stuck(n, m, h.Place.noConductor(m.MsgName(), wanted))
		}
		forwarded := m
		if u, ok := m.(node.UpdateNode); ok {
			forwarded = u.Reduced()
		}
		last = "conductor " + to + ", which should own the node, does not take requests"
		if to == "" {
			last = Nobody(Among(h.Place.view.Load(), wanted), wanted.ConductorGroup)
		}
		if peer, ok := h.Place.view.Load().Find(to); ok && h.Place.answers(peer) { // the View may have changed since, or be about to
			value, err, again := h.call(ctx, peer, command.Request{Node: uuid, Meta: meta, Msg: forwarded, Owner: n.Owner, Serve: try > 0 || to != h.Place.Owner(n)})
			if !again {
				return value, err
			}
			if errors.Is(err, cluster.ErrNoPath) {
				last = "conductor " + to + " owns the node, but no path leads there from " + h.Place.self + ` (see "ferrite cluster members")`
			}
		}
		if time.Now().After(end) {
			break
		}
		if !ctxtime.Sleep(ctx, 20*time.Millisecond) {
			return nil, h.unavailable(m, uuid, node.NotDone, "no conductor took the request in time")
		}
	}
	h.refused.Add(1)
	return nil, h.unavailable(m, uuid, node.NotDone, last+": nothing was done, try again")
}

// stuck returns the error for a node that no conductor serves. Changing its group or drivers is the remedy, unless an operation is open, which
// the error then says.
func (h *Hop) stuck(n *node.Node, m node.Msg, refusal error) error {
	u, _ := m.(node.UpdateNode)
	wouldBeServed := u.Want != nil && h.Place.serves(patched(u))
	if wouldBeServed && h.Place.HasStandIn(n) {
		return h.unavailable(m, n.UUID, node.NotDone, "a power action is under way: nothing was done, try again")
	}
	if wouldBeServed && n.Intent != nil {
		return &node.Error{Op: m.MsgName(), Node: n.UUID, Kind: node.Locked, Text: fmt.Sprintf(
			"Node %s is locked by host %s, which is gone, and no other conductor serves conductor_group %q with its drivers: start one, or end the operation with \"ferrite node release %s --allow unknown-state\".",
			n.UUID, n.Intent.Owner.Name, n.ConductorGroup, n.UUID)}
	}
	return refusal
}

// as returns the node as the request would leave it: a PATCH that changes placement is checked and applied by the new owner (S6).
func (h *Hop) as(n *node.Node, m node.Msg) *node.Node {
	u, ok := m.(node.UpdateNode)
	if !ok || n.Intent != nil || u.Want == nil {
		return n
	}
	if want := patched(u); !h.Place.placedAlike(n, want) {
		return want
	}
	return n
}

func (h *Hop) unavailable(m node.Msg, uuid string, outcome node.Outcome, text string) error {
	return &node.Error{Op: m.MsgName(), Node: uuid, Kind: node.Unavailable, Outcome: outcome, Text: text}
}

// call asks the owner. again: it certainly did nothing, and another try may succeed.
func (h *Hop) call(ctx context.Context, to cluster.Member, q command.Request) (value any, err error, again bool) { //nolint:revive // again is about the error
	b, err := command.EncodeRequest(q)
	if err != nil {
		return nil, &node.Error{Op: q.Msg.MsgName(), Node: q.Node, Kind: node.Internal, Text: err.Error()}, false
	}
	h.sent.Add(1)
	b, err = h.Router.Call(ctx, to.Remote, b)
	reads := node.HandlingOf(q.Msg).Reads
	switch {
	case errors.Is(err, cluster.ErrNoPath):
		return nil, err, true
	case errors.Is(err, cluster.ErrLost) && reads && ctx.Err() == nil:
		return nil, nil, true
	case errors.Is(err, cluster.ErrTooLarge):
		return nil, &node.Error{Op: q.Msg.MsgName(), Node: q.Node, Kind: node.Invalid, Text: err.Error() + "; conductor " + to.Name + " manages the node: send the request there"}, false
	case errors.Is(err, cluster.ErrBusy):
		return nil, h.unavailable(q.Msg, q.Node, node.NotDone, "conductor "+to.Name+" has too many requests under way: nothing was done, try again"), false
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, h.unavailable(q.Msg, q.Node, node.NotKnown, "conductor "+to.Name+" has not answered in time, and may be waiting for the BMC: the outcome of the request is not known, read the node before trying again"), false
	case err != nil:
		return nil, h.unavailable(q.Msg, q.Node, node.NotKnown, "conductor "+to.Name+" went away, or lost the log, before it answered: the outcome of the request is not known, read the node before trying again"), false
	}
	r, err := command.DecodeReply(b)
	if err != nil {
		return nil, &node.Error{Op: q.Msg.MsgName(), Node: q.Node, Kind: node.Internal, Text: err.Error()}, false
	}
	if r.NotOwner {
		return nil, nil, true
	}
	if r.Err != nil {
		return nil, r.Err, false
	}
	return r.Value, nil, false
}

// Serve answers another conductor's call. A request that waited in a paused process is not run after its client was told
// 503: after a fresh read index the caller has not given up, and the record has the owner that the caller saw (S6).
func (h *Hop) Serve(ctx context.Context, body []byte) []byte {
	r := h.answer(ctx, body)
	b, err := command.EncodeReply(r)
	if err == nil && len(b) > cluster.MostBody {
		err = fmt.Errorf("the answer has %d MB, and at most %d go from one conductor to another: conductor %s manages the node: send the request there", len(b)>>20, cluster.MostBody>>20, h.Place.self)
	}
	if err != nil {
		b, _ = command.EncodeReply(command.Reply{Err: &node.Error{Kind: node.Internal, Text: err.Error()}})
	}
	return b
}

func (h *Hop) answer(ctx context.Context, body []byte) command.Reply {
	q, err := command.DecodeRequest(body)
	if err != nil {
		return command.Reply{Err: &node.Error{Kind: node.Internal, Text: err.Error()}}
	}
	h.served.Add(1)
	sure, cancel := context.WithTimeout(ctx, routeTime)
	_, err = h.Store.ReadIndex(sure) // R2
	cancel()
	if err != nil {
		return command.Reply{Err: &node.Error{Op: q.Msg.MsgName(), Node: q.Node, Kind: node.Unavailable, Outcome: node.NotDone, Text: "conductor " + h.Place.self + ", which owns the node, has no contact to the leader of the log: nothing was done, try again"}}
	}
	if ctx.Err() != nil {
		return command.Reply{NotOwner: true}
	}
	if n, ok := h.Store.Node(q.Node); ok {
		switch mine := h.Place.Mine(n); {
		case n.Owner != q.Owner, !mine && !q.Serve, !mine && n.Intent != nil: // S4: with its living owner
			return command.Reply{NotOwner: true}
		}
	}
	value, err := h.Fleet.Do(ctx, q.Node, q.Meta, q.Msg)
	var e *node.Error
	if err != nil && !errors.As(err, &e) {
		e = &node.Error{Op: q.Msg.MsgName(), Node: q.Node, Kind: node.Internal, Text: err.Error()}
	}
	return command.Reply{Value: value, Err: e}
}

// Calls counts the requests of a hop between conductors.
type Calls struct {
	Sent, Served uint64
	Refused      uint64 // that no conductor took in time
}

// Calls reads the counters.
func (h *Hop) Calls() Calls { return Calls{h.sent.Load(), h.served.Load(), h.refused.Load()} }
