// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// A power command may land after its operation has seen the wanted state, or has given up (S27).

// packetLife is how long a packet without an answer may still be on its way, as a multiple of the first pause between reads. A BMC that
// has answered its repetition no longer has it in its own queue.
const packetLife = 10

// lateStartPause is the pause between the reads of a machine that may start against its request, likewise.
const lateStartPause = 2

// copies follows the commands of one effect that may still land.
type copies struct {
	late      time.Duration // see node.Effect
	lastTill  time.Time     // for the last command, until the machine is seen to obey
	spareTill time.Time     // for one too many, which no reading accounts for

	// pressed is nil unless the last command is an acknowledged press of the button. It then has spareTill, for OnlyPressed.
	pressed atomic.Pointer[time.Time]
}

// sent notes a command that the BMC may have taken. Either of two can be the one that remains, except an acknowledged press.
func (c *copies) sent() {
	if followsPress := c.pressed.Swap(nil) != nil; !followsPress && time.Now().Before(c.lastTill) {
		c.spare(c.late)
	}
	c.lastTill = time.Now().Add(c.late)
}

// OnlyPressed reports whether all that may still land is an acknowledged press of the button. Any goroutine may call it.
func (o *Op) OnlyPressed() bool {
	spareTill := o.copies.pressed.Load()
	return spareTill != nil && !time.Now().Before(*spareTill)
}

func (c *copies) spare(d time.Duration) {
	if d > time.Until(c.spareTill) {
		c.spareTill = time.Now().Add(d)
	}
}

func (c *copies) landed() { c.lastTill = time.Time{} }

func (c *copies) left() time.Duration { return max(time.Until(c.lastTill), time.Until(c.spareTill), 0) }

// SwitchPower performs a power change among late commands. A start waits until no power-off can land. A power-off goes at once, and
// again if the machine starts while a power-on can land.
//
// A whole fleet may wait below this call. So it takes a pointer, and leaves the rest to functions that have not begun then.
func (o *Op) SwitchPower(e *node.Effect) (done node.Done, finished bool) {
	o.turnUsed = e.Again
	d := o.r.Driver(o.n, "power")
	mayComeLate := d != nil && d.Power != nil && d.Caps.Retry != 0
	end := time.Now().Add(e.Outlast)
	if mayComeLate && !o.beginAmongCopies(d, e, end) {
		done.ReadErr = "the machine was not started: an earlier power-off could still take effect, and another request has ended the wait for it"
		done.Lingers = o.copies.left()
		return done, o.r.Waits.Err() == nil
	}

	done, finished = o.drivePower(*e)
	if mayComeLate {
		finished = o.endAmongCopies(d, e, end, &done, finished)
	}
	return done, finished
}

// beginAmongCopies notes a former owner's command, and reports whether the effect may begin.
func (o *Op) beginAmongCopies(d *bmc.Driver, e *node.Effect, end time.Time) bool {
	o.copies.late = e.Late
	if e.Again {
		o.copies.sent()
	}
	awaitsOff := e.Act.Final() == node.PowerOn && e.Outlast > 0
	return !awaitsOff || o.awaitLateOff(d, end, e.Pressed)
}

// endAmongCopies switches off again a machine that starts late, and completes the outcome. It returns whether the effect has finished.
func (o *Op) endAmongCopies(d *bmc.Driver, first *node.Effect, end time.Time, done *node.Done, finished bool) bool {
	e := *first
	isOff := func() bool { return finished && e.Want == node.PowerOff && done.State == node.PowerOff }
	for isOff() && o.startsBefore(d, end) {
		o.copies.landed()
		e.Again, e.Grace = false, 0
		if o.n.Intent.Forces { // it has no system yet that could heed the button
			e.Act = node.PowerOff
		}
		*done, finished = o.drivePower(e)
		done.Already = false
	}
	if done.State == e.Want || done.OtherWay {
		o.copies.landed()
	}
	done.Lingers, done.Pressed = o.copies.left(), o.OnlyPressed()
	watchGoesOn := e.Want == node.PowerOff && time.Now().Before(end) && o.r.Waits.Err() != nil // under the next owner
	return finished && !watchGoesOn
}

// awaitLateOff waits, and returns false if a request or a shutdown came first. For the time that is due to a press of the button, it
// waits only until the machine is off.
func (o *Op) awaitLateOff(d *bmc.Driver, end time.Time, pressed time.Duration) bool {
	o.r.Logger.Info("a start waits for a power-off that may still land", "node", o.n.UUID, "seconds", time.Until(end).Round(time.Second).Seconds())
	o.turnUsed = true // P10
	ctx, stop := o.untilOverruled()
	defer stop()
	if ctxtime.Sleep(ctx, time.Until(end)-pressed) && pressed > 0 {
		o.reachesBefore(ctx, d, node.PowerOff, end)
	}
	return ctx.Err() == nil
}

// startsBefore watches a machine that is off, and reports whether it has started. Another request ends the watch.
func (o *Op) startsBefore(d *bmc.Driver, end time.Time) bool {
	if !time.Now().Before(end) {
		return false
	}

	ctx, stop := o.untilOverruled()
	defer stop()
	return o.reachesBefore(ctx, d, node.PowerOn, end)
}

// reachesBefore watches a machine, and reports whether it has reached a state.
func (o *Op) reachesBefore(ctx context.Context, d *bmc.Driver, state node.PowerState, end time.Time) bool {
	for time.Now().Before(end) && ctxtime.Sleep(ctx, min(lateStartPause*o.r.FirstRead, time.Until(end))) {
		var s reading
		if s.readWithin(ctx, o, d, time.Until(end)+leastRead*o.r.FirstRead); s.state.Settled() == state {
			return true
		}
	}
	return false
}

// untilOverruled returns a context that ends when a request should not wait for the operation.
func (o *Op) untilOverruled() (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancel(o.r.Waits)
	forget := o.r.GiveWay(o.n, cancel)
	return ctx, func() {
		forget()
		cancel()
	}
}

// onlySwitchesOff reports whether the operation is a plain power-off. Only that repeats a power-off that the BMC has accepted.
func (o *Op) onlySwitchesOff() bool {
	i := o.n.Intent
	return i != nil && i.IsPowerAction() && i.Target == node.PowerOff
}

// watchFirst returns how long the machine gets to obey a former owner, before a command that is not repeated lightly is sent.
func (o *Op) watchFirst(d *bmc.Driver, e node.Effect) time.Duration {
	resumed := e.Again && d.Caps.Retry > 0
	sentOnce := e.Want == node.PowerOff || e.Act == node.PowerOn && d.Caps.Reliable
	if !resumed || !sentOnce || o.onlySwitchesOff() {
		return 0
	}
	return min(e.Timeout/2, e.Late)
}
