// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/bmc"
	"ferrite/node"
)

// mostTries is how often a power command is sent at most, spread over Capabilities.Retry: Ironic's number of tries.
const mostTries = 12

// actions are the commands of power effects.
var actions = map[node.PowerState]bmc.Action{
	node.PowerOn: bmc.On, node.PowerOff: bmc.Off, node.SoftPowerOff: bmc.SoftOff, node.Rebooting: bmc.Reset, node.SoftRebooting: bmc.SoftReset,
}

// drivePower is read, act, wait (spec power.md section 2 rows 4 and 9). Only the machine's power state decides success: a BMC's error
// for a read, or for a command that it may have executed, does not.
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
	if e.Read {
		state, err := f.ask(d, n)
		if err != nil && e.Again { // the command may have been accepted, so act as if it was
			s, _ := f.watch(d, n, e.Want, 0, e.Timeout)
			state, err = s.state, s.err
		}
		switch {
		case f.ctx.Err() != nil:
			return node.Done{}, false
		case err == nil && state == e.Want:
			return node.Done{Already: true, State: state}, true
		case err != nil && !e.Again:
			return node.Done{ReadErr: err.Error()}, true
		case err != nil && e.Act == node.SoftPowerOff: // the machine may be off, and its button would switch it on
			return node.Done{Err: err.Error(), Unknown: true}, true
		}
	}
	if act := actions[e.Act]; act != "" {
		done, finished := f.command(self, d, n, e, act)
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
	var again func() bool
	if e.Act == node.PowerOn || e.Act == node.PowerOff {
		again = func() bool { // the response to a resend decides nothing either: the BMC accepted the first command
			_, finished := f.mutate(self, n, opOf(actions[e.Act]), func(p bmc.Permit) error { return d.Power.SetPower(f.cmd, n, actions[e.Act], p) })
			return finished
		}
	}
	return f.await(d, n, e, again)
}

// command sends a power command until the BMC accepts it or the machine reaches the state anyway: a response may be lost or
// inconclusive, and a BMC may refuse a command that it accepts seconds later. Ironic retries like this for command_retry_timeout. Here
// the state is read before each retry, so that no machine is switched more often than requested. An at-most-once command is sent once
// (S12).
func (f *Fleet) command(self *actor.PID, d *bmc.Driver, n *node.Node, e node.Effect, act bmc.Action) (node.Done, bool) {
	unknown := e.Again
	for left := d.Caps.Retry; ; {
		later := false
		done, finished := f.mutate(self, n, opOf(act), func(p bmc.Permit) error {
			err := d.Power.SetPower(f.cmd, n, act, p)
			later = passes(err)
			return err
		})
		unknown = unknown || done.Unknown
		if !finished || done.Err == "" || e.Class == node.Once || !later && !unknown {
			return done, finished
		}
		pause := d.Caps.Retry / mostTries
		if act == bmc.SoftOff && done.Unknown { // it may be going down already: pressing the button again is no help
			pause = d.Caps.Retry / 2
		}
		if left -= pause; left <= 0 && unknown { // the last read: the machine may still be switching
			pause = max(pause, e.Timeout)
		}
		s, ok := f.watch(d, n, e.Want, pause, max(pause, e.Timeout)) // a BMC that is unreachable meanwhile has refused nothing
		switch {
		case !ok:
			return node.Done{}, false
		case s.state == e.Want && (!e.Insist || left <= 0):
			return node.Done{State: s.state}, true
		case s.state == node.PowerUnknown || left <= 0:
			if done.State, done.Unknown = s.state, unknown; s.state != node.PowerUnknown {
				done.Err += fmt.Sprintf("; the machine is still %q", s.state)
			}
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
	if e.Again { // the machine has had the whole takeover to shut down
		s.read(f, d, n, e.Grace)
	}
	for end := time.Now().Add(e.Grace); s.state != e.Want && time.Now().Before(end); {
		if !f.sleep(f.cfg.FirstRead * 2 / 3) {
			return s, false
		}
		s.read(f, d, n, e.Grace)
	}
	return s, true
}
