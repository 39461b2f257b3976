// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"testing"
	"time"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

func TestSettingsOfARunningFleet(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil) // sync every hour
		id := w.create(nil)
		w.must(id, node.SetProvision{Verb: "manage"})
		w.wait(id, "manageable", func(n *node.Node) bool { return n.ProvisionState == node.Manageable && idle(n) })
		polls := func() (n int) { w.m.set(func() { n = w.m.polls }); return n }
		before := polls()
		s := w.f.Settings()
		s.SyncInterval = 100 * time.Millisecond
		s.Policy.ForcePower, s.Policy.Valid, s.Policy.HardwareTypes = false, time.Hour, nil
		w.m.set(func() { w.m.power = node.PowerOn }) // behind our back
		w.f.Update(s)
		w.wait(id, "the record corrected by the sweep", func(n *node.Node) bool { return n.PowerState == node.PowerOn })
		if got := w.m.sent(); got != "[]" {
			t.Errorf("commands %s: forced, although the policy is to believe", got)
		}
		until(t, "further rounds", func() bool { return polls() > before+3 })
		if got := w.f.policy(); got.Valid == time.Hour || len(got.HardwareTypes) == 0 {
			t.Errorf("what must not change has changed: %+v", got)
		}
		s.SyncInterval = 0
		w.f.Update(s)
		if asked := w.round(id); asked != 0 {
			t.Errorf("%d readings with sync_power_state_interval 0", asked)
		}
		s.SyncInterval = time.Hour
		w.f.Update(s)
		if asked := w.round(id); asked != 1 {
			t.Errorf("%d readings after the sync was switched on again", asked)
		}
		s.MaxWaiting = 0
		w.f.Update(s)
		if got := w.f.Settings().MaxWaiting; got == 0 {
			t.Error("nobody may wait any more: wanted the default")
		}
	})
}
