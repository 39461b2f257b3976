// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"time"
)

// Overdue is what a power command asked for and had not brought about when its operation ended. The machine may still get there: its
// BMC was away and nobody knows, or its operating system takes longer to end than it was given.
type Overdue struct {
	State PowerState // on or off
	Till  time.Time  // when nobody expects it any more
}

// switched reports whether a power operation that has failed may have changed the machine: its command was sent, or that of the
// phase before, as in a reboot that has come to its "on".
func (i *Intent) switched(m Done) bool {
	return m.Taken || m.Unknown || i.Target.IsReboot() && i.Phase == phaseOn
}

// failure words what has failed. Where the machine's state was read at the end, that is no secret, whatever became of the command.
func (i *Intent) failure(m Done) string {
	if m.Unknown && i.Class == Once || i.switched(m) && m.State == PowerUnknown {
		return "outcome unknown: " + m.Err
	}
	return m.Err
}

// unsettled records what is known of a machine whose power command has not ended well. The power sync puts machines back to what
// is recorded, and a record from before the command would undo what was asked for: then the state that was read is recorded, or none,
// and the next reading is believed (P8). What equals the wish stays, and so does what the power sync itself wanted.
func (s *step) unsettled(m Done) {
	n, i := s.n, s.n.Intent
	want := i.Target.Final()
	switch {
	case i.Sync || i.Class == Once: // a reset leaves the power on
		return
	case m.State != PowerUnknown && n.PowerState != want:
		n.PowerState = m.State
	case m.State == PowerUnknown && i.switched(m):
		n.PowerState = PowerUnknown
	}
	if i.switched(m) {
		s.expect(want)
	}
}

// expect notes that a machine may come to a state by itself.
func (s *step) expect(p PowerState) {
	s.n.Overdue = &Overdue{State: p, Till: s.env.Now.Add(s.env.Policy.SoftTimeout)}
}

// arrives reports whether a reading is what a power command asked for that had not brought it about in its time. The power sync
// does not undo that (P8).
func (s *step) arrives(hw PowerState) bool {
	n := s.n
	if n.Overdue == nil || n.Overdue.State != hw {
		return false
	}
	if left := n.Overdue.Till.Sub(s.env.Now); left <= 0 || left > s.env.Policy.SoftTimeout {
		return false
	}
	n.Overdue, n.SyncFails = nil, 0
	if s.env.Policy.History {
		n.LastError = ""
	}
	return true
}

// found notes in the history what a machine is whose power command had an outcome that was not known. It reports whether that is what
// was asked for. What a BMC says first may be old: the machine is expected for some time more.
func (s *step) found(hw PowerState) bool {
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
