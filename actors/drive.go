// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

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
// the last reading may end later, by leastRead.
func (f *Fleet) drivePower(self *actor.PID, n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.driver(n, "power")
	if d == nil || d.Power == nil {
		return node.Done{ReadErr: fmt.Sprintf("power interface %q is not built yet", n.Interfaces["power"])}, true
	}
	if e.Grace > 0 && !d.Caps.Recorded { // the agent flushes its disks before it powers off; a recorded state never changes by itself
		if s, ok := f.awaitShutdown(d, n, e); !ok {
			return node.Done{}, false
		} else if s.state == e.Want {
			return node.Done{State: s.state}, true
		}
	}
	b := newBudget(d, e.Pause+min(e.Timeout, endless))
	if e.Read {
		state, err := f.ask(d, n, b)
		if err != nil && e.Again && b.left() > 0 { // the command may have been accepted, so act as if it was; half the time is kept for sending it
			s, _ := f.watch(d, n, e.Want, 0, min(e.Timeout, b.left())/2)
			state, err = s.state, s.err
		}
		if err == nil && state != e.Want && b.left() == 0 {
			err = errOutOfTime
		}
		switch {
		case f.ctx.Err() != nil:
			return node.Done{}, false
		case err == nil && state == e.Want:
			return node.Done{Already: true, State: state}, true
		case err != nil && !e.Again:
			return node.Done{ReadErr: err.Error()}, true
		case err != nil && e.Act == node.SoftPowerOff, // the machine may be off, and its button would switch it on
			err != nil && b.left() == 0:
			return node.Done{Err: err.Error(), Unknown: true}, true
		}
	}
	if act := actions[e.Act]; act != "" {
		done, finished := f.command(self, d, n, e, act, b)
		if !finished || done.Err != "" || done.State != node.PowerUnknown {
			return done, finished
		}
	}
	if e.Want == node.PowerUnknown || d.Caps.Recorded {
		return node.Done{State: e.Want}, true
	}
	if e.Pause > 0 && !f.sleep(e.Pause) {
		return node.Done{}, false
	}
	e.Timeout = min(e.Timeout, b.left())
	var again func(left time.Duration) bool
	if e.Act == node.PowerOn || e.Act == node.PowerOff {
		again = func(left time.Duration) bool { // one try, whose response decides nothing either: the BMC accepted the first command
			once := newBudget(d, 0)
			if d.Caps.Retry > 0 {
				once.retry, once.total = 0, left
			}
			_, finished := f.send(self, n, opOf(actions[e.Act]), once, setPower(d, n, actions[e.Act]))
			return finished
		}
	}
	return f.await(d, n, e, again)
}

func setPower(d *bmc.Driver, n *node.Node, act bmc.Action) mutation {
	return func(ctx context.Context, p bmc.Permit) error { return d.Power.SetPower(ctx, n, act, p) }
}

// command sends a power command until the BMC accepts it or the machine reaches the state anyway: a response may be lost or
// inconclusive, and a BMC may refuse a command that it accepts seconds later. Ironic retries like this for command_retry_timeout. Here
// the state is read before each retry, so that no machine is switched more often than requested. An at-most-once command is sent once
// (S12).
func (f *Fleet) command(self *actor.PID, d *bmc.Driver, n *node.Node, e node.Effect, act bmc.Action, b *budget) (node.Done, bool) {
	if e.Class == node.Once {
		return f.change(self, n, opOf(act), b, setPower(d, n, act))
	}
	unknown, retry := e.Again, d.Caps.Retry
	for try := 1; ; try++ {
		done, finished := f.send(self, n, opOf(act), b, setPower(d, n, act))
		unknown = unknown || done.Unknown
		if !finished || done.Err == "" || !passes(b.last) && !unknown && b.left() > 0 {
			return done, finished
		}
		pause := bmc.Backoff(retry/firstPart, retry/largestPart, try)
		if done.Unknown {
			pause = max(pause, retry/unknownPart)
		}
		last := retry == 0 || try == mostTries || b.retryLeft() < retry/firstPart
		switch {
		case last && unknown: // the machine may still be switching
			pause = e.Timeout
		case last:
			pause = 0
		case act == bmc.SoftOff && done.Unknown: // it may be going down already: pressing the button again is no help
			pause = retry / 2
		default:
			pause = min(pause, b.retryLeft())
		}
		s, ok := f.watch(d, n, e.Want, min(pause, b.left()), min(max(pause, e.Timeout), b.left())) // a BMC that is unreachable meanwhile has refused nothing
		switch last = last || b.left() == 0; {
		case !ok:
			return node.Done{}, false
		case s.state == e.Want && (!e.Insist || last):
			return node.Done{State: s.state}, true
		case s.state == node.PowerUnknown || last:
			if done.State, done.Unknown = s.state, unknown; s.state != node.PowerUnknown {
				done.Err += fmt.Sprintf("; the machine is still %q", s.state)
			}
			done.Err += b.gaveUp()
			return done, true
		}
	}
}

// passes reports whether an error is transient, so that a retry a few seconds later may succeed.
func passes(err error) bool {
	var b *bmc.Error
	return errors.As(err, &b) && b.Later
}

// awaitShutdown polls a machine that is switching itself off, for at most e.Grace. The pause does not grow, because the
// deployment stands still meanwhile. false = our own shutdown came first.
func (f *Fleet) awaitShutdown(d *bmc.Driver, n *node.Node, e node.Effect) (s sight, ok bool) {
	end := time.Now().Add(e.Grace)
	if e.Again { // the machine has had the whole takeover to shut down
		s.read(f, d, n, e.Grace)
	}
	for s.state != e.Want && time.Now().Before(end) {
		if !f.sleep(f.cfg.FirstRead * 2 / 3) {
			return s, false
		}
		s.read(f, d, n, max(time.Until(end), min(e.Grace, leastRead*f.cfg.FirstRead)))
	}
	return s, true
}
