// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/actors/internal/latency"
	"ferrite/bmc"
	"ferrite/node"
)

// A power command that is refused for now is tried again after a thirtieth of Capabilities.Retry, and then after twice the last pause,
// up to a quarter: 2, 4, 8, 15, 15 and 15 s of a minute.
const (
	mostTries   = 7
	firstPart   = 30
	largestPart = 4
	unknownPart = 12 // the least pause after a command that may have been carried out
)

// actions are the commands of power effects.
var actions = map[node.PowerState]bmc.Action{
	node.PowerOn: bmc.On, node.PowerOff: bmc.Off, node.SoftPowerOff: bmc.SoftOff, node.Rebooting: bmc.Reset, node.SoftRebooting: bmc.SoftReset,
}

// drivePower is read, act, wait (spec power.md section 2 rows 4 and 9). Only the machine's power state decides success: a BMC's error
// for a read, or for a command that it may have executed, does not. All of it shares one budget, Capabilities.Retry plus e.Timeout; only
// the last reading may end later, by leastRead. For a machine that shows PoweringOn, e.Startup takes the place of e.Timeout.
func (o *Op) drivePower(e node.Effect) (node.Done, bool) {
	d := o.r.Driver(o.n, "power")
	if d == nil || d.Power == nil {
		return node.Done{ReadErr: NotBuilt(o.n, "power").Err}, true
	}
	if e.MayRestart && !d.Caps.Recorded {
		return o.switchOffAfterReboot(d, e)
	}
	if e.Grace > 0 && !d.Caps.Recorded { // the agent flushes its disks before it powers off; a recorded state never changes by itself
		if s, ok := o.awaitShutdown(d, e); !ok {
			return node.Done{}, false
		} else if s.state == e.Want {
			return node.Done{State: s.state}, true
		}
	}
	if e.AskFor > 0 {
		soft := e
		soft.Act, soft.Class, soft.Timeout, soft.AskFor = node.SoftPowerOff, node.Repeat, e.AskFor, 0
		done, finished := o.drivePower(soft)
		if !finished || done.Err == "" { // a machine that cannot be read is not cut either
			return done, finished
		}
		o.r.Logger.Warn("a system has not shut down as asked, so its power is cut", "node", o.n.UUID, "error", done.Err)
	}
	b := o.newBudget(d, e.Pause+min(e.Timeout, endless))
	if e.Read {
		state, err := o.askFirst(d, e, b)
		if err != nil && e.Again && b.left() > 0 { // the command may have been accepted, so act as if it was; half the time is kept for sending it
			s, _ := o.watch(d, e.Want, 0, min(e.Timeout, b.left())/2)
			state, err = s.state, s.err
		}
		if span := o.watchFirst(d, e); span > 0 && err == nil && state != e.Want {
			s, _ := o.watch(d, e.Want, span, span)
			state, err = s.state, s.err
			b.refund(span)
		}
		if err == nil && state != e.Want && b.left() == 0 {
			err = errOutOfTime
		}
		switch {
		case o.r.Waits.Err() != nil:
			return node.Done{}, false
		case err == nil && state == e.Want:
			return node.Done{Already: true, State: state}, true
		case state == node.PoweringOff && e.Act == node.SoftPowerOff && !o.metShutdown:
			return o.followShutdown(d, e)
		case !e.Again && o.switchesUnread(err):
		case err != nil && !e.Again:
			return node.Done{ReadErr: err.Error(), LoginRefused: errors.Is(err, bmc.ErrLogin), Refused: bmc.RefusalIn(err)}, true
		case err != nil && e.Act == node.SoftPowerOff, // the machine may be off, and its button would switch it on
			err != nil && b.left() == 0:
			return node.Done{Err: err.Error(), Unknown: true, LoginRefused: errors.Is(err, bmc.ErrLogin), Refused: bmc.RefusalIn(err)}, true
		}
	}
	if act := actions[e.Act]; act != "" {
		done, finished := o.command(d, e, act, b)
		if !finished || done.Err != "" || done.State != node.PowerUnknown {
			return done, finished
		}
	}
	if e.Want == node.PowerUnknown || d.Caps.Recorded {
		return node.Done{State: e.Want}, true
	}
	if e.Pause > 0 && !o.r.Sleep(e.Pause) {
		return node.Done{}, false
	}
	e.Timeout = min(e.Timeout, b.left())
	var otherWay node.Done // the answer to the second command, if it says that the machine will not go off
	var again func(left time.Duration) bool
	if command := o.secondCommand(d, e); command != nil {
		again = func(left time.Duration) bool { // one try, whose response decides nothing either: the BMC accepted the first command
			once := o.newBudget(d, 0)
			if d.Caps.Retry > 0 {
				once.retry, once.total, once.turn = 0, left, nil // the wait for the state goes on meanwhile
			}
			done, finished := o.send(requestKinds[actions[e.Act]], once, orReset(command))
			if done.OtherWay {
				otherWay = done
			}
			return finished
		}
	}

	done, finished := o.await(d, e, again)
	if otherWay.OtherWay && done.State == node.PowerOn && done.Err != "" {
		done.OtherWay = true
		done.Err += " " + otherWay.Err
	}
	return done, finished
}

// secondCommand returns what follows half-way if a machine ignores a command that its BMC has accepted; nil = nothing (S27).
func (o *Op) secondCommand(d *bmc.Driver, e node.Effect) mutation {
	switch {
	case e.Act == node.PowerOff && o.onlySwitchesOff(), e.Act == node.PowerOn && !d.Caps.Reliable:
		return o.setPower(d, actions[e.Act])
	case e.Act == node.PowerOff && d.Caps.Reliable:
		return func(ctx context.Context, p bmc.Permit) error {
			return d.Power.SetPower(bmc.Recheck(ctx), o.n, bmc.Off, p)
		}
	default:
		return nil
	}
}

// passingOff is how long a soft reboot may show its machine as off, as a multiple of the first pause between reads.
const passingOff = 20

// switchOffAfterReboot is drivePower for a machine that may be off only in passing. If it comes on again, it gets the command again.
func (o *Op) switchOffAfterReboot(d *bmc.Driver, e node.Effect) (node.Done, bool) {
	began := time.Now()
	e.MayRestart = false
	done, finished := o.drivePower(e)
	seenOff := finished && done.Err == "" && done.ReadErr == ""
	wasCut := e.Act == node.PowerOff && !done.Already // that ends the reboot too
	if !seenOff || wasCut {
		return done, finished
	}

	span := passingOff * o.r.FirstRead
	s, finished := o.watch(d, node.PowerOn, span, span)
	if !finished || s.state.Settled() != node.PowerOn {
		return done, finished
	}

	o.copies.landed()
	e.Timeout = max(e.Timeout-time.Since(began), span)
	return o.drivePower(e)
}

// followShutdown is a soft power-off of a machine that is shutting down already. That may be somebody's reboot, after
// which the machine needs a shutdown of its own. Otherwise the power sync would cut its power.
func (o *Op) followShutdown(d *bmc.Driver, e node.Effect) (node.Done, bool) {
	o.metShutdown = true
	end := time.Now().Add(min(e.Timeout, endless))

	var s reading
	for s.state != node.PowerOn && s.state != node.PowerOff {
		if !time.Now().Before(end) {
			text := fmt.Sprintf("Failed to set node power state to %s. The shutdown that was under way has not been seen "+
				"to end within %s. Wait for it, or end it with power off.", e.Want, e.Timeout.Round(time.Second))
			return node.Done{Taken: true, State: s.state, Err: text}, true
		}
		if !o.r.Sleep(min(startupPause*o.r.FirstRead, time.Until(end))) {
			return node.Done{}, false
		}
		s.read(o, d, time.Until(end)+leastRead*o.r.FirstRead)
	}

	e.Timeout = max(time.Until(end), 0)
	e.Grace = 0
	e.MayRestart = s.state == node.PowerOff
	done, finished := o.drivePower(e)
	done.Already = false // it ran when the operation began
	return done, finished
}

// switchesUnread reports whether the command is sent although the reading has failed with err: somebody has asked for just this
// command, and the BMC answers. The power sync and the flows act only on a state that they know.
func (o *Op) switchesUnread(err error) bool {
	i := o.n.Intent
	requested := i != nil && i.IsPowerAction() && !i.Sync
	if !requested || !errors.Is(err, bmc.ErrNoPowerState) {
		return false
	}

	// A power-on that was sent counts as proof that the machine was off (L6), and that it has booted (S17).
	needsProof := o.n.Unread || o.n.Guard.HasTask()
	return i.Target != node.PowerOn || !needsProof
}

func (o *Op) setPower(d *bmc.Driver, act bmc.Action) mutation {
	return func(ctx context.Context, p bmc.Permit) error {
		if act == bmc.On && o.n.Intent.Sync {
			ctx = bmc.PaceStart(ctx, o.awaitTurn)
		}
		ctx = bmc.OnResend(ctx, func() { o.copies.spare(packetLife * o.r.FirstRead) })
		err := d.Power.SetPower(bmc.WithLook(ctx, o.look), o.n, act, p)
		if failure, ok := errors.AsType[*bmc.Error](err); err == nil || ok && failure.Unknown {
			o.copies.sent()
		}
		if err == nil && act == bmc.SoftOff {
			o.copies.pressed.Store(new(o.copies.spareTill))
		}
		return err
	}
}

func orReset(command mutation) mutation {
	return func(ctx context.Context, p bmc.Permit) error { return command(bmc.OfferReset(ctx), p) }
}

// awaitTurn precedes each try of a forced power-on. The wait counts towards the operation's deadline, and a shutdown ends it.
func (o *Op) awaitTurn(ctx context.Context) error {
	if !o.turnUsed {
		o.turnUsed = true
		return nil
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(o.r.Waits, cancel)
	defer stop()
	return o.r.AwaitRepeat(ctx, o.n)
}

// command sends a power command until the BMC accepts it or the machine reaches the state anyway: a response may be lost or
// inconclusive, and a BMC may refuse a command that it accepts seconds later. Ironic retries like this for command_retry_timeout. Here
// the state is read before each retry, so that no machine is switched more often than requested. An at-most-once command is sent once
// (S12), and a reliable protocol repeats no command that may have been taken, except a plain power-off (S27).
func (o *Op) command(d *bmc.Driver, e node.Effect, act bmc.Action, b *budget) (node.Done, bool) {
	if e.Class == node.Once {
		return o.change(requestKinds[act], b, o.setPower(d, act))
	}
	command := o.setPower(d, act)
	if e.OrReset && o.n.ProvisionState != node.Deleting { // a teardown must at least halt its instance
		command = orReset(command)
	}

	unknown, retry := e.Again, d.Caps.Retry
	for try := 1; ; try++ {
		done, finished := o.send(requestKinds[act], b, command)
		if done.OtherWay {
			return done, finished
		}
		unknown = unknown || done.Unknown
		if !finished || done.Err == "" {
			return done, finished
		}
		if !Transient(b.last) && !unknown && b.left() > 0 {
			if act == bmc.On && !done.LoginRefused && o.rebootLeftOff(d) {
				done.State = node.PowerOff
			}
			return done, true
		}
		pause := bmc.Backoff(retry/firstPart, retry/largestPart, try)
		if done.Unknown {
			pause = max(pause, retry/unknownPart)
		}
		mayBeHeld := done.Unknown && d.Caps.Reliable && !o.onlySwitchesOff()
		last := retry == 0 || try == mostTries || b.retryLeft() < retry/firstPart
		switch {
		case mayBeHeld:
			pause, last = b.left(), true
		case last && unknown: // the machine may still be switching
			pause = e.Timeout
		case last:
			pause = 0
		case act != bmc.On && done.Unknown && !o.onlySwitchesOff(): // it may be going down already, and a copy would hold up its next start
			pause = retry / 2
		default:
			pause = min(pause, b.retryLeft())
		}
		s, ok := o.watch(d, e.Want, min(pause, b.left()), min(max(pause, e.Timeout), b.left())) // a BMC that is unreachable meanwhile has refused nothing
		switch last = last || b.left() == 0; {
		case !ok:
			return node.Done{}, false
		case s.state == e.Want:
			return node.Done{State: s.state}, true
		case mayBeHeld && s.state == node.PoweringOn && act == bmc.On: // so it was taken
			return node.Done{}, true
		case s.state == node.PowerUnknown || last:
			if done.State, done.Unknown = s.state, unknown; s.state != node.PowerUnknown {
				done.Err += fmt.Sprintf("; the machine is still %q", s.state)
			}
			done.Err += b.gaveUp()
			return done, true
		}
	}
}

// rebootLeftOff reports whether the machine reads off after a reboot's power-on was refused for good.
func (o *Op) rebootLeftOff(d *bmc.Driver) bool {
	if !o.n.Intent.Target.IsReboot() {
		return false
	}

	var s reading
	s.read(o, d, leastRead*o.r.FirstRead)
	return s.state == node.PowerOff
}

// Transient reports whether an error is transient, so that a retry a few seconds later may succeed.
func Transient(err error) bool {
	b, ok := errors.AsType[*bmc.Error](err)
	return ok && b.Later
}

// awaitShutdown polls a machine that is switching itself off, for at most e.Grace. The pause does not grow, because the
// deployment stands still meanwhile. false = our own shutdown came first.
func (o *Op) awaitShutdown(d *bmc.Driver, e node.Effect) (s reading, ok bool) {
	end := time.Now().Add(e.Grace)
	if e.Again { // the machine has had the whole takeover to shut down
		s.read(o, d, e.Grace)
	}
	for s.state != e.Want && time.Now().Before(end) {
		if !o.r.Sleep(o.r.FirstRead * 2 / 3) {
			return s, false
		}
		s.read(o, d, max(time.Until(end), min(e.Grace, leastRead*o.r.FirstRead)))
	}
	return s, true
}

// requestKinds are the histograms of those commands.
var requestKinds = map[bmc.Action]latency.Op{
	bmc.On: latency.On, bmc.Off: latency.Off, bmc.SoftOff: latency.SoftOff, bmc.Reset: latency.Reset, bmc.SoftReset: latency.Reset, bmc.NMI: latency.NMI,
}
