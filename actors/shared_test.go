// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"log/slog"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/rootdevice"
	"ferrite/persistence"
)

// twins reports which nodes share their machine; nil = none.
type twins struct {
	when atomic.Pointer[func(*node.Node) bool]
}

const twinReason = "its BMC is also that of n2"

func (x *twins) Shared(n *node.Node) string {
	if when := x.when.Load(); when != nil && (*when)(n) {
		return twinReason
	}
	return ""
}

func (*twins) SameMachine(*node.Node) []*node.Node { return nil }

func (*twins) Holders(*node.Node, ...node.Identity) []*node.Node { return nil }
func (*twins) AtAddress(netip.Addr) []*node.Node                 { return nil }
func (*twins) KnownByOtherProtocol(*node.Node) bool              { return false }

func (*twins) SameBMC(*node.Node) []*node.Node { return nil }

func (*twins) DiskUsers(*node.Node, *rootdevice.Device) []*node.Node { return nil }

func (*twins) Unsure() bool { return false }

func (x *twins) are(when func(*node.Node) bool) { x.when.Store(&when) }

func always(*node.Node) bool { return true }
func never(*node.Node) bool  { return false }

// switching reports whether the power sync is switching a node's machine.
func switching(n *node.Node) bool { return n.Intent != nil && n.Intent.Sync }

func (w *world) managed() string {
	w.t.Helper()
	id := w.create(func(n *node.Node) { n.Name = "r01n01" })
	w.must(id, node.SetProvision{Verb: "manage"})
	w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
	return id
}

// history are a node's entries in the order of time.
func (w *world) history(id string) (out []string) {
	w.store.Scan(persistence.KindHistory, id+"/", func(r persistence.Record) bool {
		e := r.Value.(*node.Entry)
		out = append(out, e.Severity+" "+e.Event)
		return true
	})
	return out
}

// An operator can see that the power sync switched a machine: there is one log line and one entry in the node's history.
func TestEachMachineThatThePowerSyncSwitchesIsTold(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for _, x := range []struct {
			force            bool
			commands         string
			line, more, past string
		}{
			{true, "[off]", `level=WARN msg="the power sync switches a machine"`, `from="power on" to="power off" why="it is not as recorded"`, "Changing hardware state to 'power off'"},
			{false, "[]", `level=INFO msg="a node's power state follows its machine"`, `from="power off" to="power on" why="force_power_state_during_sync is off"`, "Updating recorded state to 'power on'"},
		} {
			var log lines
			w := newWorld(t, func(c *Config) { c.Logger, c.Policy.ForcePower = slog.New(slog.NewTextHandler(&log, nil)), x.force })
			id := w.managed()
			w.m.set(func() { w.m.power = node.PowerOn })
			w.round(id)
			w.wait(id, "the end of it", func(n *node.Node) bool { return n.SyncFails == 1 && idle(n) })
			w.round(id)
			w.wait(id, "peace", func(n *node.Node) bool { return n.SyncFails == 0 })
			until(t, "the log to tell", func() bool { return strings.Contains(log.String(), x.line) })
			text := log.String()
			if strings.Count(text, x.line) != 1 || !strings.Contains(text, x.line+" node="+id+" name=r01n01 "+x.more) {
				t.Errorf("force %v: wanted one line that names node, states and reason, found\n%s", x.force, text)
			}
			if past := w.history(id); len(past) != 1 || !strings.HasPrefix(past[0], "INFO ") || !strings.Contains(past[0], x.past) {
				t.Errorf("force %v: history %q, wanted one entry with %q", x.force, past, x.past)
			}
			if got := w.m.sent(); got != x.commands {
				t.Errorf("force %v: commands %s, wanted %s", x.force, got, x.commands)
			}
		}
	})
}

// The power sync never forces a machine that two nodes share; a user's command is carried out. A reading that equals the record costs
// no commit there either.
func TestAMachineWithTwoNodesIsNotPutBack(t *testing.T) { // S15
	bubble.Test(t, func(t *testing.T) {
		x := &twins{}
		x.are(always)
		w := newWorld(t, func(c *Config) { c.Machines = x })
		id := w.managed()
		if n, _ := w.store.Node(id); n.LastError != twinReason {
			t.Errorf("last_error is %q after manage, wanted the reason", n.LastError)
		}
		w.m.set(func() { w.m.power = node.PowerOn }) // by the other node
		w.round(id)
		w.wait(id, "the machine's state", func(n *node.Node) bool { return n.PowerState == node.PowerOn && idle(n) })
		w.must(id, node.SetPower{Target: node.PowerOff})
		w.wait(id, "power off", func(n *node.Node) bool { return n.PowerState == node.PowerOff && idle(n) })
		w.round(id)
		w.wait(id, "the reason again", func(n *node.Node) bool { return n.LastError == twinReason })
		before := w.store.Stats().Transactions
		for range 5 {
			w.round(id)
		}
		if n := w.store.Stats().Transactions - before; n != 0 {
			t.Errorf("%d commits for 5 matching rounds, wanted 0", n)
		}
		if got := w.m.sent(); got != "[off]" {
			t.Errorf("commands %s, wanted the person's alone", got)
		}
		x.are(never) // the other node is gone
		w.f.Retell(id)
		w.round(id)
		w.wait(id, "no reason any more", func(n *node.Node) bool { return n.LastError == "" })
		w.m.set(func() { w.m.power = node.PowerOn })
		w.round(id)
		until(t, "the machine to be put back", func() bool { return w.m.sent() == "[off off]" })
	})
}

// The second node appears when the decision to switch the machine has just been taken, or while the conductor that took it is down.
func TestAPowerSyncUnderWayEndsWhenASecondNodeComes(t *testing.T) { // S15
	bubble.Test(t, func(t *testing.T) {
		x := &twins{}
		w := newWorld(t, func(c *Config) { c.Machines = x })
		id := w.managed()
		w.m.set(func() { w.m.power = node.PowerOn })
		x.are(switching)
		w.round(id)
		n := w.wait(id, "the end of it", func(n *node.Node) bool { return n.SyncFails == 1 && idle(n) })
		if got := w.m.sent(); got != "[]" || !strings.Contains(n.LastError, twinReason) {
			t.Errorf("commands %s, last_error %q; wanted none, and the reason", got, n.LastError)
		}

		x.are(never)
		w.m.set(func() { w.m.gate = make(chan struct{}) })
		w.f.Retell(id)
		w.round(id)
		w.wait(id, "an operation of the power sync", switching)
		w.end()
		w.m.set(func() { w.m.gate = nil })
		x.are(always)
		w.start(node.Owner{Name: "c2", Incarnation: 8}, func(c *Config) { c.Machines, c.Policy.Valid = x, 20*time.Millisecond })
		w.wait(id, "the end of that", idle)
		if got := w.m.sent(); got != "[]" {
			t.Errorf("commands %s after a takeover, wanted none", got)
		}
	})
}
