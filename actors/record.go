// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
	"ferrite/node/rules"
)

// take installs a record as the actor's state; the sweep compares with it from now on.
func (a *nodeActor) take(n *node.Node) {
	a.noteClaim(n)
	a.f.endReplaced(a.n, n)
	a.n = n
	a.trackLine()
	a.f.permits.Revoke(a.uuid, n)
	a.fence.observe(n.Fenced, a.f.cfg.Policy.Valid)
	if n.Intent != nil && n.Intent.Owner.Incarnation != a.f.cfg.Self.Incarnation {
		a.effect = "" // the local effect ended with its permit; if the operation returns, the effect restarts
	}
	a.f.sweep.Track(n)
}

// reload takes the record from the local replica, unless the actor knows a newer one already (R3).
func (a *nodeActor) reload() {
	applied := a.f.cfg.Store.Applied()
	n, ok := a.f.cfg.Store.Node(a.uuid)
	switch {
	case ok && (a.n == nil || n.Rev > a.n.Rev):
		a.take(n)
		a.stolen()
	case !ok && a.n != nil && applied >= a.n.Rev:
		a.lost(nil)
	}
}

// changed keeps the actor in sync with the store whatever became of its own commits: a write with an unknown outcome may be applied at
// any later time (S3, S13).
func (a *nodeActor) changed(m *changed) {
	switch {
	case a.n == nil || m.rev > a.n.Rev:
		a.reload()
		a.orphaned()
	case m.n != nil && m.n.Rev == a.n.Rev:
		a.n = m.n // the same record: keep only one copy in memory
	}
}

// orphanAfter is how long a View may take to include the owner that a record names.
const orphanAfter = time.Second

// orphaned handles an operation that its owner opened just before dying. The change arrived after the View had given us the node, so
// nothing else would notice it before the next full reconciliation (S3).
func (a *nodeActor) orphaned() {
	newlyOpen := !a.orphan && a.n != nil && a.n.Intent != nil
	if !newlyOpen || !a.inCharge() || !a.isAbandoned() {
		return
	}
	a.orphan = true
	self, uuid, f := a.seat, a.uuid, a.f
	time.AfterFunc(orphanAfter, func() { f.post(uuid, self, &review{}) })
}

// resume runs the operation of a record whose effect was never started here, because the answer to its commit was lost; it is treated
// like one found at a start (S3, S13). So is one of an earlier incarnation of this conductor, whose last write the store applied only
// now. An operation of another conductor is not touched (S4).
func (a *nodeActor) resume(c actor.Context) {
	a.watchPause()
	n := a.n
	if a.commit != nil || n == nil || n.Intent == nil || n.Quarantined != "" || a.f.running.draining.Load() ||
		n.Intent.Owner.Name != a.f.cfg.Self.Name || a.effect == under(n) {
		return
	}
	a.outcome(c, &outcome{msg: node.Activated{}})
}

// watchPause starts the effects of a pause if no commit has started them here. Otherwise the flow would stand until the next
// heartbeat, or for ever if it waits for a timer or a download.
func (a *nodeActor) watchPause() {
	n := a.n
	if a.commit != nil || a.gone || n == nil || n.Paused == nil || n.Owner.Incarnation != a.f.cfg.Self.Incarnation || a.effect == under(n) {
		return
	}
	for _, e := range rules.PauseEffects(n) {
		a.effect = under(n)
		a.f.run(a.seat, a.line, n, e)
	}
}

// under names the operation and phase that a node is in, "" = none.
func under(n *node.Node) string {
	switch {
	case n.Intent != nil:
		return n.Intent.ID + " " + strconv.Itoa(n.Intent.Count)
	case n.Paused != nil:
		return n.Paused.ID + " paused " + strconv.Itoa(n.Paused.Count)
	}
	return ""
}

// lost cleans up after a deleted node. by is the request that deleted it; nil = it was found deleted.
func (a *nodeActor) lost(by *call) {
	a.n = nil
	a.trackLine()
	a.f.sweep.Forget(a.uuid)
	a.f.permits.Revoke(a.uuid, nil)
	if by != nil {
		by.answer(nil, nil)
	}
	for _, q := range a.requests.unparkAll() {
		if _, create := q.msg.(node.CreateNode); create {
			a.queue = append(a.queue, q)
			continue
		}
		q.answer(nil, errNotFound(q.msg, a.uuid))
	}
	a.tell(errNotFound(node.DeleteNode{}, a.uuid))
}

// tell answers the callers that wait for an operation that has ended, with an error if result is one.
func (a *nodeActor) tell(result any) {
	running := ""
	if a.n != nil && a.n.Intent != nil {
		running = a.n.Intent.ID
	}

	for _, q := range a.requests.takeEnded(running) {
		if e, ok := result.(error); ok {
			q.answer(nil, e)
		} else if q.shows != nil {
			stored, _ := a.f.cfg.Store.Get(*q.shows)
			q.answer(stored.Value, nil)
		} else {
			q.answer(result, nil)
		}
	}
}

// retire takes the actor of a node that does not exist off the map and stops it. A sender sends under the map's
// lock: nothing that needs an answer comes after the poison.
func (a *nodeActor) retire(c actor.Context) {
	if a.gone || a.n != nil || a.commit != nil || a.requests.reading != nil {
		return
	}
	if _, ok := a.f.cfg.Store.Node(a.uuid); ok { // a creation whose answer was lost
		a.reload()
		a.resume(c)
		return
	}
	a.gone = a.f.forget(a.uuid, a.seat)
}

// forward passes on messages that reach a removed actor: a node with this UUID may have been recreated.
func (a *nodeActor) forward(m any) {
	switch m := m.(type) {
	case *call:
		_, create := m.msg.(node.CreateNode)
		if _, ok := a.f.cfg.Store.Node(a.uuid); !ok && !create {
			m.answer(nil, errNotFound(m.msg, a.uuid))
			return
		}
		a.f.deliver(a.uuid, m)
	case *again:
		a.f.settled(m.o)
	case *changed:
		if m.n != nil {
			a.f.follows(a.uuid, m)
		}
	case *outcome:
		a.f.settled(m)
	}
}
