// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/actors/internal/failpoint"
	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/sched/fair"
	"ferrite/node"
)

// run starts an effect outside the actor; its outcome comes back as a message. On shutdown an effect that only waits is abandoned: its
// intent stays open and resumes after the restart.
func (f *Fleet) run(self *seat, line fair.Line, n *node.Node, e node.Effect) {
	if !f.running.begin() {
		return
	}
	o := &outcome{msg: e.Done(), held: true}
	if e.Kind == node.None {
		f.report(n.UUID, self, o, o)
		return
	}
	f.stats.operations.Add(1)
	f.workers.Schedule(func() {
		defer f.stats.operations.Add(-1)
		sight, begins := f.prepare(self, n, &e, o)
		if !begins {
			return
		}
		// A forced release must not queue behind the operations it ends, and neither a long download nor a slow service may take their slots.
		waits := e.Kind == node.HoldOff || e.Kind == node.AwaitOff
		if !waits && !e.Step.PreparesFile() && !e.Step.CallsService() {
			if !f.slots.Enter(f.ctx, line) {
				f.settled(o)
				return
			}
			defer f.slots.Leave(line)
		}
		if d, finished := f.perform(n, &e); finished {
			d.Sight = sight
			f.conclude(self, line, n, &e, &d, o)
		} else {
			f.settled(o)
		}
	})
}

// prepare does what comes before an effect, and returns what it has seen of the machine. If the effect does not begin, it has
// dealt with the outcome.
//
// It and conclude are functions of their own, and take pointers, to keep the stack of a waiting effect small: a whole fleet may be
// shutting down.
func (f *Fleet) prepare(self *seat, n *node.Node, e *node.Effect, o *outcome) (_ *node.Sight, begins bool) {
	holdEnds := time.Now().Add(e.Hold)
	if done, ended := f.endEarly(n, *e, holdEnds); ended {
		o.msg = done
		f.report(n.UUID, self, o, o)
		return nil, false
	}
	if e.Hold > 0 && !f.runner.Sleep(time.Until(holdEnds)) { // S11: all at the same time, however many were taken over
		f.settled(o)
		return nil, false
	}
	if !f.awaitLogs(n, *e) {
		f.settled(o)
		return nil, false
	}
	cleared, begins := f.clearance(n, *e)
	if cleared.Sight != nil && f.ctx.Err() != nil { // a look that a shutdown has cut short shows nothing
		f.settled(o)
		return nil, false
	}
	if !begins {
		o.msg = cleared
		f.report(n.UUID, self, o, o)
		return nil, false
	}
	refusal, finished := f.switchRelatedNodes(n, *e)
	if !finished {
		f.settled(o)
		return nil, false
	}
	if refusal != "" {
		o.msg = refusedEffect(*e, refusal)
		f.report(n.UUID, self, o, o)
		return nil, false
	}
	return cleared.Sight, true
}

// conclude reports the outcome of an effect that was performed.
func (f *Fleet) conclude(self *seat, line fair.Line, n *node.Node, e *node.Effect, d *node.Done, o *outcome) {
	d.Op, d.Phase, d.Count = e.Op, e.Phase, e.Count
	if e.Kind == node.DrivePower || e.Kind == node.Verify {
		d.Address = f.locate(n)
	}
	d.State = d.State.Settled()
	if n.LooksAfter(*d) {
		d.Sight = new(f.lookAt(n, false))
	}
	o.msg = *d
	if e.Kind == node.RunStep && d.Task != "" {
		failpoint.Reach("taken", n.UUID)
	}
	failpoint.Reach("after-reply", n.UUID)
	o.leave = f.flows.QueueOutcome(f.ctx, line, n, *e)
	f.report(n.UUID, self, o, o)
}

// refusedEffect is the outcome of an effect that was not begun.
func refusedEffect(e node.Effect, why string) node.Done {
	d := e.Done()
	if e.Kind == node.DrivePower {
		d.ReadErr = why
	} else {
		d.Err, d.Lasting = why, true
	}
	return d
}

// perform does the effect. finished false means that shutdown came first and nothing is to be reported.
func (f *Fleet) perform(n *node.Node, e *node.Effect) (d node.Done, finished bool) {
	defer func() {
		if p := recover(); p != nil {
			f.cfg.Logger.Error("an effect failed in our own code", "node", n.UUID, "effect", e.Kind, "panic", p, "stack", string(debug.Stack()))
			d, finished = node.Done{Err: fmt.Sprintf("internal error: %v", p), Unknown: true}, true
		}
	}()
	if e.Kind != node.DrivePower {
		return f.performOther(n, e)
	}
	op, end := f.beginPowerChange(n, e) // with few frames below the wait, for the reason that prepare gives
	defer end()
	return op.SwitchPower(e)
}

// observe shows an effect that begins to Config.OnEffect.
func (f *Fleet) observe(n *node.Node, e *node.Effect) {
	if f.cfg.OnEffect != nil {
		f.cfg.OnEffect(n, *e)
	}
}

// performOther does an effect that is no power change.
func (f *Fleet) performOther(n *node.Node, effect *node.Effect) (_ node.Done, finished bool) {
	f.observe(n, effect)
	switch e := *effect; e.Kind {
	case node.HoldOff: // S13: the wait was the whole effect
		return node.Done{}, true
	case node.RunStep:
		return f.runStep(n, e)
	case node.FollowStep:
		return f.followStep(n, e)
	case node.SwitchConsole:
		return f.switchConsole(n, e)
	default:
		return f.operate(n, e).Perform(e)
	}
}

// read is GET management/boot_device: it asks the BMC under the lock, but commits nothing (S8).
func (a *nodeActor) read(c actor.Context, q *call) {
	if a.n == nil {
		q.answer(nil, errNotFound(q.msg, a.uuid))
		return
	}
	if a.requests.reading != nil || a.n.Intent != nil {
		a.wait(c, q, node.Decision{}, a.busyReading())
		return
	}
	if err := a.f.live.Load().Policy.Refuses(q.msg.MsgName(), a.n, "management"); err != nil {
		q.answer(nil, err)
		return
	}
	if err := mayRead(a.n, q.msg); err != nil {
		q.answer(nil, err)
		return
	}
	d := a.f.driver(a.n, "management")
	if d == nil || d.Boot == nil {
		q.answer(nil, operation.Unsupported(q.msg.MsgName(), a.n, "get_boot_device"))
		return
	}
	if d.Validate != nil {
		if err := d.Validate(a.n); err != nil {
			q.answer(nil, err)
			return
		}
	}
	self, root, n, f := c.Self(), a.f.system.Root, a.n, a.f
	if !f.running.begin() {
		q.answer(nil, errDraining(q.msg, a.uuid))
		return
	}
	a.requests.reading = q
	go func() {
		defer f.running.end()
		result := &readDone{c: q}
		defer root.Send(self, result)
		defer f.catch(&result.err, "a read failed in our own code", "node", n.UUID)
		b, err := d.Boot.BootDevice(asked(f.ctx, q.meta), n)
		f.countRefusal(n, bmc.RefusalIn(err))
		result.value, result.err = node.BootDevice{Device: b.Device, Persistent: b.Persistent, Known: b.Known}, err
	}()
}

func (a *nodeActor) readDone(m *readDone) {
	a.requests.reading = nil
	if m.err == nil {
		m.c.answer(m.value, nil)
	} else if refusal, ok := errors.AsType[*node.Error](m.err); ok {
		m.c.answer(nil, refusal)
	} else {
		m.c.answer(nil, asNodeError(m.err, m.c.msg, a.uuid))
	}
}
