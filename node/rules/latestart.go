// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"strings"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/internal/belief"
)

// Some BMCs begin staged work as soon as a reboot has switched the machine off, and refuse or ignore its power-on while they write.
// This file repeats that power-on for a task that no flow follows (S17).

// noteMissedStart runs when a request has failed to switch a guarded machine on. Any other power request and a restore drop the
// expectation that it leaves.
func (s *step) noteMissedStart(i *node.Intent, m node.Done) {
	n := s.n
	_, kept := n.KeptBMCTask()
	if !kept || i.Phase != phaseOn || m.State == node.PowerOn {
		return
	}
	if n.PowerState == node.PowerOn { // from before the reboot; "off" would make the power sync undo a late start (P8)
		n.PowerState = node.PowerUnknown
	}
	belief.Expect(&s.env, s.n, node.PowerOn)
	n.LastError = strings.TrimSuffix(n.LastError, ".") + "." + n.StartAdvice()
}

// repeatsStart reports whether a look ends the wait of such a start. A task ends only once, so a start that fails again is left to a person.
func (s *step) repeatsStart(m node.TaskSeen) bool {
	n, f := s.n, &s.env.Facts
	ends := !m.Was.Ended && (m.Is.Ended || m.Over)
	if !ends || !belief.MayRepeatStart(&s.env, n) {
		return false
	}
	if !n.HeldOnlyBy(node.HoldGuard) { // somebody may want the machine to stay off (P11)
		return false
	}
	return s.mayCleanUp() && f.PowerInvalid == "" && !gateStops(f, n, gate.Starts, gate.Operator)
}

// repeatStart switches the machine on.
func (s *step) repeatStart() {
	s.history("conductor", "The power-on that has failed is repeated, because the BMC's task has ended.", false)
	s.n.LastError = ""
	s.openPower(node.PowerOn, 0, false)
}
