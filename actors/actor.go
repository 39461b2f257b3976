// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/google/uuid"

	"ferrite/actors/internal/permit"
	"ferrite/internal/host/wallclock"
	"ferrite/internal/sched/fair"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rules"
	"ferrite/persistence"
)

// Messages of an actor besides call.
type (
	activate struct {
		uuid  string
		seat  *seat
		alone bool // no request follows the activation; if the node is gone by then, so is the seat
		guest bool // a forced release follows; the node is not ours until then
	}
	// outcome is an effect's Done, a sample of the sweep, or an actor's message to itself (panicked).
	outcome struct {
		msg    node.Msg
		sample bool // may be dropped when the node is busy
		held   bool // Drain waits until it is settled
		bare   bool // its entry was too big: it goes without notices and history
		failed bool // even that was too big: msg now reports a failure in place of its result
		tries  int  // number of failed commits
		reply  any  // the reply that the last attempt would have sent to the waiters

		leave func() // frees its slot of the flow gate or the sweep; nil = it has none
	}
	// committed is the store's answer to the commit under way.
	committed struct {
		rev node.Rev
		err error
	}
	// changed is a watched change of the record; n nil = deleted.
	changed struct {
		n   *node.Node
		rev node.Rev
	}
	// expired ends a call's wait for the lock.
	expired struct{ c *call }
	// readDone ends a read of the BMC on behalf of a call.
	readDone struct {
		c     *call
		value any
		err   error
	}
	// again makes the actor reload from the store after a write with an unknown outcome, and step o again if it is set.
	again struct{ o *outcome }
)

// call is one request and its one reply.
type call struct {
	ctx    context.Context
	meta   node.Meta
	msg    node.Msg
	reply  chan reply  // holds 1
	timer  *time.Timer // ends the wait for the lock; nil = it has not waited
	late   bool        // its wait for the lock has timed out
	proven bool        // a new login was tried on the BMC already
	bare   bool        // its entry was too big: it goes without notices and history
	steps  int         // how often it was stepped again after a conflict (S5)

	unclean   error // the refusal for which a clean-up was begun; nil = none was
	cleanedUp bool  // it is a deletion, and has had its clean-up

	machine *inventory.CreateMachine // has the parts of the node that msg creates; nil = there are none

	shows *persistence.Key // the record that answers it once its operation has succeeded; nil = none
}

type reply struct {
	value any
	err   error
}

func (c *call) answer(value any, err error) {
	if c.timer != nil {
		c.timer.Stop()
	}
	select {
	case c.reply <- reply{value, err}:
	default:
	}
}

// pending is the decision whose commit is under way.
type pending struct {
	d     node.Decision
	c     *call            // the request, nil for outcomes
	o     *outcome         // the outcome, nil for requests
	stamp permit.Stamp     // read before proposing (S9)
	thing inventory.Change // what it does to something that belongs to the node; nil = it is about the node

	refusal error // answers the request although d is committed; nil = the request is accepted

	parts []inventory.NewPart // that are created with the node

	tx   persistence.Tx   // the entry that was proposed last
	rest []persistence.Tx // the entries that follow it, if the decision was split
}

// nodeActor owns one node. All fields are owned by Receive. It stops when it is idle, and idle.go says what becomes of them.
type nodeActor struct {
	f    *Fleet
	uuid string
	seat *seat

	// n is the record as committed; nil = it does not exist. It holds the state machine's state (ProvisionState) and the power
	// sync's retry counter (SyncFails), so both outlive this actor and its conductor.
	n        *node.Node
	console  consoleState
	fence    fence
	requests openRequests

	commit *pending
	now    any   // message that is being handled, for recovered
	queue  []any // messages behind the commit, in order

	effect  string        // operation and phase of the effect that was started last, see under
	line    fair.Line     // of the operation that it has begun or claimed last, see lineOf
	heard   time.Time     // see node.Facts.Heard
	cleanUp *cleanUpClock // nil = none is open
	off     offClock

	idleTimer *time.Timer // nil = no idleCheck is on its way
	beats     heartbeats

	gone       bool // its seat is removed, and it is about to stop; forwards late messages
	guest      bool // here only to release the node by force
	orphan     bool // a review of a dead owner's operation is scheduled, see orphaned
	watching   bool // a look at its BMC task, or the pause after one, is under way
	recovering bool // the first write after a recovery has been tried, see outdated

	unstorable error // why the store refused the inspection that is being stepped again; nil otherwise
}

// Receive handles one message; it never blocks.
func (a *nodeActor) Receive(c actor.Context) {
	defer a.recovered()
	switch m := c.Message().(type) {
	case *activate:
		a.uuid, a.guest, a.heard = m.uuid, m.guest, a.f.cfg.Clock()
		a.seat = m.seat
		a.activate(c)
		if m.alone {
			a.work(c) // the node may have been deleted since somebody saw it
		}
	case *wake:
		a.wake(m)
	case *idleCheck:
		a.stopIfIdle(c, m)
	case *actor.Stopping:
		if a.idleTimer != nil {
			a.idleTimer.Stop()
		}
	case *committed:
		a.committed(c, m)
		a.work(c)
	case *call, *outcome, *changed, *expired, *readDone, *proved, *again, *review, *retold, *taskWatched,
		*lineDue, *restoreTurn, *cleanUpDue, *offDue, *conductorLost, *heartbeatOverdue, *agentAnswered:
		if o, ok := m.(*outcome); ok && o.sample && a.commit != nil {
			a.f.settled(o) // the sweep will read again; the reading may be older than the commit (P3)
			return
		}
		a.enqueue(m)
		a.work(c)
	}
}

// work handles queued messages until a commit is in flight; it then checks the console and whether the actor should stop.
func (a *nodeActor) work(c actor.Context) {
	for a.commit == nil && len(a.queue) > 0 {
		next := a.queue[0]
		a.queue = a.queue[1:]
		a.handle(c, next)
		a.resume(c)
		a.unpark(c)
	}
	if len(a.queue) == 0 {
		a.queue = nil
	}
	a.tendStartup()
	a.tendRepair()
	a.tendPassword()
	a.tendLine()
	a.restoreAfterClaim(c)
	a.watchTask()
	a.timeHeartbeats()
	a.tendCleanUp()
	a.tendKeptOff()
	a.now = nil
	a.leave()
	a.retire(c)
	a.timeIdleness(c)
}

func (a *nodeActor) handle(c actor.Context, m any) {
	a.now = m
	if a.gone {
		a.forward(m)
		return
	}
	switch m := m.(type) {
	case *call:
		a.request(c, m)
	case *outcome:
		a.outcome(c, m)
	case *again:
		a.reload()
		if m.o != nil {
			a.now = m.o
			a.outcome(c, m.o)
		}
	case *changed:
		a.changed(m)
	case *review:
		a.reviewed(c)
	case *taskWatched:
		a.watching = false
	case *conductorLost:
		a.beats.doubt()
	case *heartbeatOverdue:
		a.askAgent()
	case *agentAnswered:
		a.takeAnswer(c, m)
	case *restoreTurn:
		a.takeTurn(c, m)
	case *cleanUpDue:
		a.cleanUpNow(c)
	case *offDue:
		a.repeatOff(c)
	case *retold:
		a.retold()
	case *expired:
		a.expired(c, m.c)
	case *readDone:
		a.readDone(m)
	case *proved:
		a.requests.reading = nil
		a.request(c, m.c)
	}
}

// activate loads the node and resumes what a former owner left open (S3).
func (a *nodeActor) activate(c actor.Context) {
	a.reload()
	if a.n != nil && maySummarizeMore(a.n) {
		a.f.unsummarized.add(a.uuid)
	}
	if !a.inCharge() {
		return
	}
	unfinished := a.n.Intent != nil || a.n.TargetPowerState != "" || a.n.ProvisionState.Unstable()
	if unfinished || a.isAbandoned() || a.f.outdated(a.n) {
		a.queue = append(a.queue, &outcome{msg: node.Activated{}})
		a.work(c)
	}
}

// request steps a client's request.
func (a *nodeActor) request(c actor.Context, q *call) {
	if q.ctx.Err() != nil {
		q.answer(nil, &node.Error{Op: q.msg.MsgName(), Node: a.uuid, Kind: node.Unavailable, Text: "the request was given up before its turn came"})
		return
	}
	a.refresh()
	if a.f.outdated(a.n) {
		a.recoverBefore(c, q)
		return
	}
	if err := a.checkPrecondition(q); err != nil {
		q.answer(nil, err)
		return
	}
	switch m := q.msg.(type) {
	case node.GetBootDevice:
		a.read(c, q)
		return
	case inventory.Belongs:
		a.thing(c, q, m)
		return
	}
	_, switches := q.msg.(node.SetPower) // S29
	if a.requests.reading != nil && !switches && !node.HandlingOf(q.msg).Free {
		a.wait(c, q, node.Decision{}, a.busyReading())
		return
	}
	if err := a.unallocated(q.msg); err != nil {
		q.answer(nil, err)
		return
	}
	d, err := a.step(q.meta, q.msg)
	if err == nil && q.machine != nil {
		a.createMachine(c, q, d)
		return
	}
	waitsForLock := q.meta.Waits || a.restoresLine() // a restore would give way to the real request too
	if q.meta.DryRun && (!waitsForLock || !isLocked(err)) {
		q.answer(d.Reply, err)
		return
	}
	if q.late && q.unclean != nil && isLocked(err) { // it says more
		err = q.unclean
	}
	if a.cleansUpBefore(c, q, err) {
		return
	}
	if isLocked(err) || a.cleansUpFor(c, q, err) {
		a.wait(c, q, d, err)
		return
	}
	if err != nil && d.Node != nil {
		a.submit(c, &pending{d: d, c: q, refusal: err})
		return
	}
	if err != nil {
		a.refused(q, d)
		q.answer(nil, err)
		return
	}
	if d.Node == nil {
		q.answer(d.Reply, nil)
		return
	}
	if m, ok := q.msg.(node.UpdateNode); ok && a.newLogin(q, m, d.Node) {
		a.prove(c, q, m, d.Node)
		return
	}
	if err := a.f.flows.Reserve(&a.f.live.Load().Policy, q.msg, d.Node); err != nil {
		q.answer(nil, err)
		return
	}
	a.submit(c, &pending{d: d, c: q})
}

// refresh takes what the replica has applied and the watch has yet to deliver (R2). A refusal, a dry run and a request that changes
// nothing commit nothing, so no compare-and-set would notice that they rest on an old record.
func (a *nodeActor) refresh() {
	before := a.n
	if a.reload(); a.n != before {
		a.orphaned() // changed will find nothing new
	}
}

// outcome steps an external result. It is never dropped (S13).
func (a *nodeActor) outcome(c actor.Context, o *outcome) {
	switch m := o.msg.(type) {
	case panicked:
		a.quarantine(c, o, m)
		return
	case node.Done:
		a.noteRestore(m)
	case node.Activated:
		if a.n == nil || a.n.Intent == nil {
			break
		}
		if a.effect == under(a.n) { // an earlier try was committed after all, and its effect runs
			return
		}
	}
	if a.n == nil { // deleted meanwhile: its intent went with it
		a.f.settled(o)
		return
	}
	if a.recoverInstead(c, o) {
		return
	}
	d, err := a.step(node.Meta{}, o.msg)
	if err != nil {
		a.f.cfg.Logger.Error("an outcome does not fit its node", "node", a.uuid, "op", o.msg.MsgName(), "error", err)
	}
	decided := err == nil && d.Node != nil
	if !decided || a.staggers(o.msg, d) || a.f.looksBeforeCut(a.n, o.msg, d) {
		if o.tries > 0 { // its first try may have been committed after all
			a.tell(o.reply)
		}
		a.f.settled(o)
		return
	}
	o.reply = d.Reply
	a.submit(c, &pending{d: d, o: o})
}

// step runs the rules on the node as committed.
func (a *nodeActor) step(meta node.Meta, m node.Msg) (node.Decision, error) {
	whole := m
	if looked, ok := m.(node.LookedBeforeCut); ok { // it needs the facts of the message that it repeats
		m = looked.Msg
	}

	env := node.Env{
		Now: a.f.cfg.Clock().UTC(), Self: a.f.cfg.Self, ID: uuid.NewString(), Meta: meta, Policy: a.f.policy(),
		Facts: node.Facts{Drivers: a.f.skills, ClusterVersion: a.f.clusterVersion()},
	}
	if a.n != nil && a.n.Quarantined == "" && !releases(a.n) { // it may be the driver's own code that fails on this node
		env.Facts = a.f.here().facts(a.n, m)
		env.Facts.Findings, env.Facts.Heard = a.findings(env, m), a.heard
	} else if a.n != nil {
		env.Facts.Wiring = wiring(a.f.cfg.Store, a.f.skills, a.n)
	}
	if a.n != nil {
		env.Facts.Wiring.Waited = a.waited(a.n.CleanUp())
	} else {
		env.Facts.Kin = kin{a.f} // a new node may have another's outlet
	}
	if _, ok := m.(node.Activated); ok {
		env.Facts.Outdated, env.Facts.LostConductors = a.f.outdated(a.n), a.f.losses.during(a.n)
	}
	env.Facts.Skipped = wallclock.Skipped
	env.Facts.ServedSince = env.Now.Add(-time.Since(a.seat.since))
	env.Quiet = a.n != nil && a.fence.passed(a.n.Fenced)
	if a.f.cfg.Groups != nil {
		env.Policy.Groups = a.f.cfg.Groups()
	}
	d, err := rules.Step(env, a.n, whole)
	if _, beats := m.(node.Heartbeat); beats && err == nil {
		a.heard = env.Now
		a.beats.arrived()
	}
	var e *node.Error
	if errors.As(err, &e) && e.Node == "" {
		e.Node = a.uuid
	}
	return d, err
}

// refused commits the start and error notices of a refused API operation, best effort (N1).
func (a *nodeActor) refused(q *call, d node.Decision) {
	if events := a.events(d.Notices); len(events) > 0 && !q.meta.DryRun {
		a.f.cfg.Store.Submit(persistence.Tx{Events: events, Line: requestLine(q.meta, q.msg)}, func(node.Rev, error) {})
	}
}
