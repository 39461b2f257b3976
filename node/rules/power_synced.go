// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// synced notes a correction of the power sync for the log and in the history, in Ironic's words.
func (s *step) synced(x node.Synced) {
	s.d.Synced = &x
	text := "During sync_power_state, node %s state '%s' does not match expected state '%s'. Changing hardware state to '%[3]s'."
	if !x.Forced {
		text = "During sync_power_state, node %s state '%[3]s' does not match expected state '%[2]s'. Updating recorded state to '%[3]s': " + x.Why + "."
	}
	s.history("monitoring", fmt.Sprintf(text, s.n.UUID, x.From, x.To), false)
}

var exceptionWords = map[belief.Reason]string{
	belief.LateCommand:          "it was asked for, and comes late",
	belief.BackAfterOutage:      "it was running before its power failure",
	belief.OffAsAsked:           "a power-off was asked for while the BMC did not answer",
	belief.AgentGone:            "it was only on for a waiting agent",
	belief.FlowFailed:           "it was only on for an operation that has failed",
	belief.RunByItsUsers:        "it was in use when it was enrolled",
	belief.NewAddress:           "it is the first reading at a new address",
	belief.StartedByOthers:      "the record may be older than the machine",
	belief.SharedBMC:            "another node has the same BMC",
	belief.InAgentNetwork:       "a power on could start the system on its disk in the agent's network",
	belief.HarmsRelative:        "switching it would harm the machine of another node",
	belief.StartedInMaintenance: "it is in use, and was started during its maintenance",
	belief.KeepsGoingOff:        "it has switched itself off three times within an hour",
	belief.ReturnedByItself:     "it had switched itself off, and nobody has asked for that",
	belief.ParentOff:            "it has its power from a parent that is not known to be on",
	belief.ParentStarted:        "it has its power from a parent, and has come on with it",
}

// whyBelieved explains why a machine is not forced back to the recorded state.
func (s *step) whyBelieved(why belief.Reason) string {
	switch {
	case why == belief.OldRecord:
		return "the record is from before " + unreadSince(s.old)
	case why != belief.NotForced:
		return exceptionWords[why]
	case s.n.KeptOff != nil:
		return "the machine is kept off"
	case !s.env.Policy.ForcePower:
		return "force_power_state_during_sync is off"
	case s.n.DisablePowerOff:
		return "the node has disable_power_off set"
	default:
		return "its driver does not take part in the power sync"
	}
}

// noteOutcome writes to the history what a command with an unknown outcome has done; "" = there was none.
func (s *step) noteOutcome(asked node.PowerState) {
	switch found := s.n.PowerState; asked {
	case "":
	case found:
		s.history("monitoring", fmt.Sprintf("the machine is found in state '%s', as was asked for", found), false)
	default:
		s.history("monitoring", fmt.Sprintf("the machine is found in state '%s'; '%s' was asked for", found, asked), true)
	}
}

// exceededText is Ironic's last_error of a node on which the power sync gives up.
func exceededText(old *node.Node, actual node.PowerState, m node.SyncSample) string {
	text := fmt.Sprintf("During sync_power_state, max retries exceeded for node %s: actual state %s does not match "+
		"expected state %s. Updating DB state to %[2]s. Switching node to maintenance mode.",
		old.UUID, quoteState(actual), quoteState(old.PowerState))

	switch {
	case actual == node.PowerError:
		return text + " Error: the BMC answered with a power state that is neither on nor off"
	case m.Failed && m.Err != "":
		return text + " Error: " + m.Err
	default:
		return text
	}
}

func quoteState(p node.PowerState) string {
	if p == node.PowerUnknown {
		return "None"
	}
	return "'" + string(p) + "'"
}
