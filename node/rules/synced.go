// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"ferrite/node"
)

// synced notes such a decision for the log and in the history, in Ironic's words.
func (s *step) synced(x node.Synced) {
	s.d.Synced = &x
	text := "During sync_power_state, node %s state '%s' does not match expected state '%s'. Changing hardware state to '%[3]s'."
	if !x.Forced {
		text = "During sync_power_state, node %s state '%[3]s' does not match expected state '%[2]s'. Updating recorded state to '%[3]s': " + x.Why + "."
	}
	s.history("monitoring", fmt.Sprintf(text, s.n.UUID, x.From, x.To), false)
}

// unforced explains why a machine is not forced back to the recorded state.
func (s *step) unforced() string {
	switch {
	case !s.env.Policy.ForcePower:
		return "force_power_state_during_sync is off"
	case s.n.DisablePowerOff:
		return "the node has disable_power_off set"
	default:
		return "its driver does not take part in the power sync"
	}
}

// believe replaces the recorded power state with the hardware's.
func (s *step) believe(hw node.PowerState, why string) (node.Decision, error) {
	s.synced(node.Synced{From: s.n.PowerState, To: hw, Why: why})
	return s.correct(hw)
}
