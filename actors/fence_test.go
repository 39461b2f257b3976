// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/actors/internal/operation"
	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// fenceTime is the wait after a takeover, with the default permits.
const fenceTime = 11 * time.Second

// takeOver ends the world's conductor and starts another, when the machine has the given power. It returns that moment.
func (w *world) takeOver(power node.PowerState) time.Time {
	w.end()
	w.m.set(func() {
		w.m.gate = nil
		w.m.power = power
	})
	former := w.f.cfg
	w.start(node.Owner{Name: "c2", Incarnation: former.Self.Incarnation + 1}, func(c *Config) {
		c.Drivers = former.Drivers
		c.Lines = former.Lines
	})
	synctest.Wait()
	return time.Now()
}

// operates reports whether a node has an open operation after some time.
func (w *world) operates(id string, after time.Duration) bool {
	time.Sleep(after)
	synctest.Wait()
	n, _ := w.store.Node(id)
	return n.Intent != nil
}

func TestOnlyAPlainPowerOperationAtItsTargetEndsEarly(t *testing.T) { // S11
	const on, off = node.PowerOn, node.PowerOff
	for name, c := range map[string]struct {
		from, target, found node.PowerState
		readErr             error
		early               bool
	}{
		"on":            {from: off, target: on, found: on, early: true},
		"off":           {from: on, target: off, found: off, early: true},
		"not there":     {from: off, target: on, found: off},
		"unreadable":    {from: off, target: on, found: on, readErr: operation.ErrSilent},
		"soft off":      {from: on, target: node.SoftPowerOff, found: off},
		"reboot is off": {from: on, target: node.Rebooting, found: off},
		"reboot is on":  {from: off, target: node.Rebooting, found: on},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				w := newWorld(t, nil)
				w.m.set(func() { w.m.power = c.from })
				id := w.create(nil)
				w.hang(id, node.SetPower{Target: c.target})
				w.m.set(func() { w.m.readErr = c.readErr })
				w.takeOver(c.found)

				assert.Equal(t, !c.early, w.operates(id, 0))
				assert.Equal(t, !c.early, w.operates(id, fenceTime-time.Millisecond))
				assert.Equal(t, "[]", w.m.sent())

				w.m.set(func() { w.m.readErr = nil })
				require.False(t, w.operates(id, time.Second))
				assert.Equal(t, c.target.Final(), w.wait(id, "its end", idle).PowerState)
				assert.Contains(t, w.events(id), "node.power_set.end")
			})
		})
	}
}

func TestAMachineThatArrivesDuringTheWaitEndsItsOperation(t *testing.T) { // S11
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		id := w.create(nil)
		w.hang(id, node.SetPower{Target: node.PowerOn})
		w.takeOver(node.PowerOff)
		require.True(t, w.operates(id, 2*time.Second))

		w.m.set(func() { w.m.power = node.PowerOn })
		assert.False(t, w.operates(id, 2*time.Second))
	})
}

func TestTheCommandAfterAnEarlyEndWaits(t *testing.T) { // S11, S22
	for _, between := range []string{"nothing", "an idle stop", "the whole wait", "a restart"} {
		t.Run(between, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				w := newWorld(t, nil)
				id := w.create(nil)
				w.hang(id, node.SetPower{Target: node.PowerOn})
				claimed := w.takeOver(node.PowerOn)
				require.False(t, w.operates(id, 0))

				switch between {
				case "an idle stop":
					w.letActorsStop()
				case "the whole wait":
					time.Sleep(fenceTime)
				case "a restart":
					w.must(id, node.SetMaintenance{On: true}) // a write must not drop the fence
					claimed = w.takeOver(node.PowerOn)
				}

				var sent time.Time
				w.m.set(func() { w.m.check = func(*node.Node, bmc.Action) { sent = time.Now() } })
				w.must(id, node.SetPower{Target: node.PowerOff})
				w.wait(id, "power off", idle)
				w.m.set(func() { assert.Equal(t, fenceTime, sent.Sub(claimed)) })
			})
		})
	}
}

// The first owner's power-off may still arrive, so a machine that is on says nothing about the power-on that has followed.
func TestNoOperationEndsEarlyBehindAnEarlierFence(t *testing.T) { // S11
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		w.m.set(func() { w.m.power = node.PowerOn })
		id := w.create(nil)
		w.hang(id, node.SetPower{Target: node.PowerOff})
		w.takeOver(node.PowerOff)
		w.must(id, node.SetPower{Target: node.PowerOn})

		w.takeOver(node.PowerOn)
		assert.True(t, w.operates(id, fenceTime-time.Millisecond))
		assert.False(t, w.operates(id, time.Second))
	})
}

func TestAConsoleIsRestoredAfterAnEarlyEnd(t *testing.T) { // S11, N4
	bubble.Test(t, func(t *testing.T) {
		lines := &dyingLines{}
		w, id := lineWorld(t, lines)
		w.hang(id, node.SetPower{Target: node.PowerOn})
		w.takeOver(node.PowerOn)
		assert.Contains(t, w.events(id), "node.power_set.end")

		lines.attempts.Store(0)
		lines.due.Store(true)
		w.f.WakeLine(id)
		require.False(t, w.operates(id, fenceTime-time.Millisecond), "the line waits without locking its node")
		w.f.WakeLine(id) // as Lines does every second
		time.Sleep(time.Millisecond)
		assert.Zero(t, lines.attempts.Load())

		w.f.WakeLine(id)
		require.False(t, w.operates(id, time.Second))
		assert.Contains(t, w.events(id), "node.console_restore.end")
	})
}

func TestAConsoleWithoutALineIsRestoredAfterTheOperation(t *testing.T) { // N4
	for _, found := range []node.PowerState{node.PowerOn, node.PowerOff} {
		bubble.Test(t, func(t *testing.T) {
			c := &console{}
			w := newWorld(t, c.drive)
			id := w.create(withConsole)
			w.must(id, node.SetConsole{Enabled: true})
			require.False(t, w.operates(id, time.Second))
			w.hang(id, node.SetPower{Target: node.PowerOn})
			before := len(w.events(id))

			w.takeOver(found)
			require.True(t, w.operates(id, fenceTime-time.Millisecond))
			assert.EqualValues(t, 1, c.starts.Load())

			require.False(t, w.operates(id, time.Minute))
			assert.Equal(t, []string{"node.power_set.end", "node.console_restore.start", "node.console_restore.end"}, w.events(id)[before:])
			assert.EqualValues(t, 2, c.starts.Load())
		})
	}
}
