// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"ferrite/node"
)

// mayHaveSwitched reports whether a power operation that has failed may have changed the machine: its command was sent, or that of the phase
// before, as in a reboot that has reached its "on" phase.
func mayHaveSwitched(i *node.Intent, m node.Done) bool {
	offWasSent := i.Target.IsReboot() && i.Phase == phaseOn
	return m.Taken || m.Unknown || offWasSent
}

// failureText describes the failure. A power state read at the end counts as known, whatever happened to the command.
func failureText(i *node.Intent, m node.Done) string {
	lostReset := m.Unknown && i.Class == node.Once
	unread := mayHaveSwitched(i, m) && m.State == node.PowerUnknown
	if lostReset || unread {
		return "outcome unknown: " + m.Err
	}
	return m.Err
}

// unsettled records the power state after a failed power command. Power sync forces machines back to the recorded state, so a record
// from before the command would undo the request. It therefore records the state that was read, or none, and the next reading is
// trusted (P8). A record that equals the target stays, as does the target of power sync itself.
func (s *step) unsettled(m node.Done) {
	n, i := s.n, s.n.Intent
	want := i.Target.Final()
	switch {
	case i.Sync || i.Class == node.Once: // a reset leaves the power on
		return
	case m.State != node.PowerUnknown && n.PowerState != want:
		n.PowerState = m.State
	case m.State == node.PowerUnknown && mayHaveSwitched(i, m):
		n.PowerState = node.PowerUnknown
	}
	if mayHaveSwitched(i, m) {
		s.expect(want)
	}
}

// expect notes that a machine may reach a state by itself.
func (s *step) expect(p node.PowerState) {
	s.n.Overdue = &node.Overdue{State: p, Till: s.env.Now.Add(s.env.Policy.SoftTimeout)}
}

// arrives reports whether a reading matches the target of an overdue power command. Power sync does not undo that (P8).
func (s *step) arrives(hw node.PowerState) bool {
	n := s.n
	if n.Overdue == nil || n.Overdue.State != hw {
		return false
	}
	if left := n.Overdue.Till.Sub(s.env.Now); left <= 0 || left > s.env.Policy.SoftTimeout {
		return false
	}
	n.Overdue, n.SyncFails = nil, 0
	if s.env.Policy.SyncClearsError(n) {
		n.LastError = ""
	}
	return true
}

// found writes to the history the state found after a power command with an unknown outcome, and reports whether it is the target. A
// BMC's first reading may be stale, so the target stays expected for a while.
func (s *step) found(hw node.PowerState) bool {
	o := s.n.Overdue
	switch {
	case o == nil:
		return true
	case o.State == hw:
		s.n.Overdue = nil
		s.history("monitoring", fmt.Sprintf("the machine is found in state '%s', as was asked for", hw), false)
		return true
	default:
		s.expect(o.State)
		s.history("monitoring", fmt.Sprintf("the machine is found in state '%s'; '%s' was asked for", hw, o.State), true)
		return false
	}
}
