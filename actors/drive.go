// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"errors"
	"fmt"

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

// drivePower is read, act, wait (spec power.md section 2 rows 4 and 9). The machine alone tells whether it is as wanted: what a BMC
// answers to a question, or to a command that it may have carried out, is no verdict.
func (f *Fleet) drivePower(self *actor.PID, n *node.Node, e node.Effect) (node.Done, bool) {
	d := f.driver(n, "power")
	if d == nil || d.Power == nil {
		return node.Done{ReadErr: fmt.Sprintf("power interface %q is not built yet", n.Interfaces["power"])}, true
	}
	if e.Grace > 0 { // its agent or operating system is on the way there
		if s, ok := f.watch(d, n, e.Want, 0, e.Grace); !ok {
			return node.Done{}, false
		} else if s.state == e.Want {
			return node.Done{State: s.state}, true
		}
	}
	if e.Read {
		state, err := f.ask(d, n)
		if err != nil && e.Again { // as after a command that was taken: it may have been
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
		again = func() bool { // what the BMC says to it is no verdict either: it has taken the first one
			_, finished := f.mutate(self, n, opOf(actions[e.Act]), func(p bmc.Permit) error { return d.Power.SetPower(f.cmd, n, actions[e.Act], p) })
			return finished
		}
	}
	return f.await(d, n, e, again)
}

// command sends a power command until the BMC takes it, or the machine is as wanted all the same: an answer may be lost or say
// nothing, and a BMC may refuse now what it does a few seconds later. Ironic goes on like this for command_retry_timeout. Here the
// machine is looked at before each further try, so that none is switched more often than was asked for. What can happen once only
// is sent once (S12).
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
		if left -= pause; left <= 0 && unknown { // the last look: it may be on its way there
			pause = max(pause, e.Timeout)
		}
		s, ok := f.watch(d, n, e.Want, pause, max(pause, e.Timeout)) // a BMC that is away meanwhile has refused nothing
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

// passes reports whether what has failed may go otherwise a few seconds later.
func passes(err error) bool {
	var b *bmc.Error
	return errors.As(err, &b) && b.Later
}
