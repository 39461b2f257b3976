// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/internal/belief"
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

// unsettled reports a failed power command (P8). The target of the power sync itself stays in the record, and a reset
// leaves the power on.
func (s *step) unsettled(m node.Done) {
	if i := s.n.Intent; !i.Sync && i.Class != node.Once {
		belief.CommandFailed(&s.env, s.n, i.Target.Final(), m.State, mayHaveSwitched(i, m))
	}
}
