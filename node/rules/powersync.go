// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// onSyncSample judges one reading of the power sync (spec power.md section 5, rows in order; SAFETY P1-P4).
func (s *step) onSyncSample(m node.SyncSample) (node.Decision, error) {
	if s.env.Policy.Off(s.n, "power") != "" { // ignore readings of a disabled interface
		return node.Decision{}, nil
	}
	n := s.n
	if m.Rev != s.old.Rev || node.SyncSkipped(n) != "" { // P3: compared under an older record
		return node.Decision{}, nil
	}
	if ignoresReadings(n) && !m.Failed {
		return node.Decision{}, nil
	}
	if s.keepRefusal(m.Refused); !m.Failed { // it answers within a session
		n.Refused = nil
	}
	moved := s.resolved(m.Address)
	n.Unproven = n.Unproven && m.Failed
	if n.PowerState == node.PowerUnknown && s.env.Facts.PowerInvalid != "" { // row 1
		return s.counter(0)
	}
	n.Unread = n.Unread && !lostPower(n, m)
	fails := n.SyncFails + 1
	exhausted := fails > s.env.Policy.MaxRetries
	n.Unwatched = n.Unwatched && m.Failed
	_, obstacles := protection.Check(&s.env.Facts, n, forcing(m, n), gate.PowerSync)
	switch {
	case m.Failed || m.State == node.PowerError: // row 2
		if exhausted {
			if m.Failed {
				m.State = node.PowerUnknown
			} else {
				m.Err = "the BMC answered with a power state that is neither on nor off"
			}
			return s.retriesExceeded(m.State, m.Err, fails)
		}
		return s.counter(fails)
	case n.Unread: // L6
		return s.firstSample(m.State)
	case m.State == n.PowerState: // row 3
		if n.Paused == nil || m.State == node.PowerOff {
			endWriteWait(n)
		}
		if s.env.Policy.SyncClearsError(n) {
			n.LastError = ""
		}
		if m.State == node.PowerOn {
			s.seenRunning()
		}
		return s.counter(0)
	case n.PowerState == node.PowerUnknown || n.PowerState == node.PowerError: // rows 4c, 4d
		if s.found(m.State) && s.env.Policy.SyncClearsError(n) {
			n.LastError = ""
		}
		n.SyncFails = 0
		return s.correct(m.State)
	case s.arrives(m.State): // P8
		return s.believe(m.State, "it was asked for, and comes late")
	case n.WantedPower == node.PowerOn && m.State == node.PowerOn: // P11: its firmware or a person has started it
		n.SyncFails = 0
		return s.believe(m.State, "it was running before its power failure")
	case n.WantedPower == node.PowerOff && m.State == node.PowerOff: // P11
		n.SyncFails = 0
		return s.believe(m.State, "a power-off was asked for while the BMC did not answer")
	case n.Standby != nil: // a power on would not bring the agent back, but start the system on the disk
		n.SyncFails = 0
		return s.believe(m.State, "it was only on for a waiting agent")
	case hasOwn(obstacles, []gate.Kind{gate.Enrolled}): // its users switch it without Ferrite
		n.SyncFails = 0
		return s.believe(m.State, "it was in use when it was enrolled")
	case s.old.Unproven && m.State == node.PowerOn && s.env.Facts.Shared == "": // S15: it may be in use by a node that has yet to log in there
		n.SyncFails = 0
		return s.believe(m.State, "it is the first reading at a new address")
	case s.env.Facts.Shared == "" && s.startedByOthers(m.State): // L6
		return s.acceptStart()
	case moved: // whether another node has this machine shows with the next reading
		return s.commit()
	case whyNotForced(obstacles) != "":
		n.SyncFails = 0
		return s.believe(m.State, whyNotForced(obstacles))
	case s.old.Unwatched && n.InUse(): // P9
		n.SyncFails = 0
		return s.believe(m.State, "it is in use, and was started during its maintenance")
	case exhausted && !n.WaitsForWrite(): // row 5, P12
		return s.retriesExceeded(m.State, "", fails)
	case s.env.Policy.ForcePower && s.env.Facts.PowerSync && len(obstacles) == 0: // row 6, P4
		if s.env.Facts.PowerInvalid != "" {
			return s.counter(fails)
		}
		if s.env.Facts.Unsure { // S15
			return node.Decision{}, nil
		}
		s.synced(node.Synced{From: m.State, To: n.PowerState, Forced: true, Why: "it is not as recorded"})
		s.openPower(n.PowerState, 0, true)
		return s.commit()
	default: // row 7
		if m.AfterGap { // P11: without a gap, it was shut down and has not lost its power
			s.rememberRunning()
		}
		n.SyncFails = fails
		return s.believe(m.State, s.unforced())
	}
}

// forcing returns the act that would bring the machine of a reading back to its record.
func forcing(m node.SyncSample, n *node.Node) gate.Acts {
	if m.Failed || m.State == n.PowerState {
		return gate.Reads
	}
	return n.PowerState.Acts()
}

// whyNotForced says why the record follows a machine at once; "" = it does not. With disable_power_off, Ironic counts the retries.
func whyNotForced(obstacles []protection.Protection) string {
	switch {
	case protection.Has(obstacles, gate.SharedWithNode): // S15
		return "another node has the same BMC"
	case protection.Has(obstacles, gate.NewMachine): // I4
		return "the machine at its new address has not been accepted"
	case protection.Has(obstacles, gate.OurNetwork):
		return "a power on could start the system on its disk in the agent's network"
	case slices.ContainsFunc(obstacles, func(p protection.Protection) bool { return p.Via != gate.Own }):
		return "switching it would harm the machine of another node"
	default:
		return ""
	}
}

// keepWatch runs in every commit of an existing node. Nobody reads a machine in maintenance, so the record does not show whether somebody
// has started it (P9). That matters if it is in use, or if its start would be evidence of an older folder.
func (s *step) keepWatch() {
	n := s.n
	wasUnread := s.old.Maintenance && s.old.Fault != node.FaultPower
	leaves := wasUnread && !n.Maintenance
	restsOff := n.PowerState == node.PowerOff && n.TargetPowerState == ""
	examined := n.ProvisionState == node.Available || n.Check.Caution == node.AfterRestart
	matters := n.InUse() || examined && s.env.Facts.Unconfirmed
	n.Unwatched = (n.Unwatched || leaves) && restsOff && matters
}

// counter writes the failure counter, if that or anything else changed (P2).
func (s *step) counter(fails int) (node.Decision, error) {
	s.n.SyncFails = fails
	s.share(s.env.Facts.Shared)
	n, old := s.n, s.old
	sameErrors := fails == old.SyncFails && n.LastError == old.LastError && n.Refused == old.Refused
	sameMachine := n.Resolved == old.Resolved && n.Shared == old.Shared && n.Unproven == old.Unproven
	sameMarks := n.Unwatched == old.Unwatched && n.WantedPower == old.WantedPower && hasWriteWait(n) == hasWriteWait(old)
	if sameErrors && sameMachine && sameMarks {
		return node.Decision{}, nil
	}
	return s.commit()
}

// correct adopts the power state that the hardware reports and emits a notification.
func (s *step) correct(hw node.PowerState) (node.Decision, error) {
	from := s.n.PowerState
	s.n.PowerState = hw
	s.share(s.env.Facts.Shared)
	s.notice(node.Notice{Action: "power_state_corrected", Status: node.Success, FromPower: from})
	return s.commit()
}

// retriesExceeded gives up on a node: it goes to maintenance with fault "power failure" (spec power.md section 6).
func (s *step) retriesExceeded(actual node.PowerState, cause string, fails int) (node.Decision, error) {
	n, from := s.n, s.n.PowerState
	text := fmt.Sprintf("During sync_power_state, max retries exceeded for node %s: actual state %s does not match expected state %s. Updating DB state to %s. Switching node to maintenance mode.",
		n.UUID, quoteState(actual), quoteState(from), quoteState(actual))
	if cause != "" {
		text += " Error: " + cause
	}
	s.rememberRunning()
	n.PowerState, n.SyncFails = actual, fails
	s.fail("monitoring", "%s", text)
	if !n.Maintenance {
		n.AddHold(node.Hold{Kind: node.HoldPower, Reason: text, Fault: node.FaultPower})
	}
	if from != actual {
		s.notice(node.Notice{Action: "power_state_corrected", Status: node.Success, FromPower: from})
	}
	return s.commit()
}

func quoteState(p node.PowerState) string {
	if p == node.PowerUnknown {
		return "None"
	}
	return "'" + string(p) + "'"
}

// onRecoverySample ends a power failure: the BMC answers again (spec power.md section 7). last_error and the counter are left
// to the next matching sync.
func (s *step) onRecoverySample(m node.RecoverySample) (node.Decision, error) {
	usable := s.env.Policy.Off(s.n, "power") == "" && s.env.Facts.PowerInvalid == ""
	valid := m.Rev == s.old.Rev && m.State != node.PowerError
	if !usable || !valid || !node.Recovering(s.n) {
		return node.Decision{}, nil
	}
	if ignoresReadings(s.n) {
		return node.Decision{}, nil
	}
	s.endPowerFailure()
	s.n.Refused = nil
	s.n.Unproven = false
	s.seenAgain(m.State)
	if s.n.PowerState == m.State {
		return s.commit()
	}
	s.found(m.State)
	return s.correct(m.State)
}
