// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"

	"ferrite/node/gate"
)

// SyncSkipped reports why the power sync skips a node, "" = it does not (spec power.md section 4 row 4).
func SyncSkipped(n *Node) string {
	switch {
	case n.Maintenance:
		return "maintenance"
	case fsm[n.ProvisionState].NoSync, n.guardsSync(), n.Check.Withheld:
		return "provision state"
	case n.TargetPowerState != "":
		return "power action"
	case n.Intent != nil:
		return "reserved"
	case n.Quarantined != "":
		return "quarantined"
	default:
		return ""
	}
}

// Recovering reports whether a node waits for its BMC to answer again (spec power.md section 7).
func Recovering(n *Node) bool {
	return n.Maintenance && n.Fault == FaultPower && n.ProvisionState != Enroll && n.TargetPowerState == "" && n.Intent == nil
}

// SyncClearsError reports whether a good reading clears the node's last_error. Unlike in Ironic, a failed or held node keeps it: that the
// BMC answers says nothing about why provisioning stopped, and the operator has yet to read the reason. So does a node whose console is down.
func (p *Policy) SyncClearsError(n *Node) bool {
	state := fsm[n.ProvisionState]
	return p.History && !state.Failure && !state.Hold && n.ProvisionState != ErrorState && n.ConsoleError == ""
}

// apply judges one reading of the power sync (spec power.md section 5, rows in order; SAFETY P1-P4).
func (m SyncSample) apply(s *step) (Decision, error) {
	if s.env.Policy.Off(s.n, "power") != "" { // ignore readings of a disabled interface
		return Decision{}, nil
	}
	n := s.n
	if m.Rev != s.old.Rev || SyncSkipped(n) != "" { // P3: compared under an older record
		return Decision{}, nil
	}
	if s.keepRefusal(m.Refused); !m.Failed { // it answers within a session
		n.Refused = nil
	}
	moved := s.resolved(m.Address)
	n.Unproven = n.Unproven && m.Failed
	if n.PowerState == PowerUnknown && s.env.Facts.PowerInvalid != "" { // row 1
		return s.counter(0)
	}
	n.Unread = n.Unread && !n.lostPower(m)
	fails := n.SyncFails + 1
	exhausted := fails > s.env.Policy.MaxRetries
	n.Unwatched = n.Unwatched && m.Failed
	_, obstacles := s.env.Facts.check(n, m.forcing(n), gate.PowerSync)
	switch {
	case m.Failed || m.State == PowerError: // row 2
		if exhausted {
			if m.Failed {
				m.State = PowerUnknown
			} else {
				m.Err = "the BMC answered with a power state that is neither on nor off"
			}
			return s.retriesExceeded(m.State, m.Err, fails)
		}
		return s.counter(fails)
	case n.Unread: // L6
		return s.firstSample(m.State)
	case m.State == n.PowerState: // row 3
		if s.env.Policy.SyncClearsError(n) {
			n.LastError = ""
		}
		return s.counter(0)
	case n.PowerState == PowerUnknown || n.PowerState == PowerError: // rows 4c, 4d
		if s.found(m.State) && s.env.Policy.SyncClearsError(n) {
			n.LastError = ""
		}
		n.SyncFails = 0
		return s.correct(m.State)
	case s.arrives(m.State): // P8
		return s.believe(m.State, "it was asked for, and comes late")
	case n.Standby != nil: // a power on would not bring the agent back, but start the system on the disk
		n.SyncFails = 0
		return s.believe(m.State, "it was only on for a waiting agent")
	case hasOwn(obstacles, []gate.Kind{gate.Enrolled}): // its users switch it without Ferrite
		n.SyncFails = 0
		return s.believe(m.State, "it was in use when it was enrolled")
	case s.old.Unproven && m.State == PowerOn && s.env.Facts.Shared == "": // S15: it may be in use by a node that has yet to log in there
		n.SyncFails = 0
		return s.believe(m.State, "it is the first reading at a new address")
	case s.env.Facts.Shared == "" && s.startedByOthers(m.State): // L6
		return s.acceptStart()
	case moved: // whether another node has this machine shows with the next reading
		return s.commit()
	case whyNotForced(obstacles) != "":
		n.SyncFails = 0
		return s.believe(m.State, whyNotForced(obstacles))
	case s.old.Unwatched: // P9
		n.SyncFails = 0
		return s.believe(m.State, "it is in use, and was started during its maintenance")
	case exhausted: // row 5
		return s.retriesExceeded(m.State, "", fails)
	case s.env.Policy.ForcePower && s.env.Facts.PowerSync && len(obstacles) == 0: // row 6, P4
		if s.env.Facts.PowerInvalid != "" {
			return s.counter(fails)
		}
		if s.env.Facts.Unsure { // S15
			return Decision{}, nil
		}
		s.synced(Synced{From: m.State, To: n.PowerState, Forced: true, Why: "it is not as recorded"})
		s.openPower(n.PowerState, 0, true)
		return s.commit()
	default: // row 7
		n.SyncFails = fails
		return s.believe(m.State, s.unforced())
	}
}

// forcing returns the act that would bring the machine of a reading back to its record.
func (m SyncSample) forcing(n *Node) gate.Acts {
	if m.Failed || m.State == n.PowerState {
		return gate.Reads
	}
	return n.PowerState.acts()
}

// whyNotForced says why the record follows a machine at once; "" = it does not. With disable_power_off, Ironic counts the retries.
func whyNotForced(obstacles []Protection) string {
	switch {
	case has(obstacles, gate.SharedWithNode): // S15
		return "another node has the same BMC"
	case has(obstacles, gate.OurNetwork):
		return "a power on could start the system on its disk in the agent's network"
	case slices.ContainsFunc(obstacles, func(p Protection) bool { return p.Via != gate.Own }):
		return "switching it would harm the machine of another node"
	default:
		return ""
	}
}

// keepWatch runs in every commit. Nobody reads a machine in maintenance, so the record does not show whether its tenant has started it (P9).
func (n *Node) keepWatch(old *Node) {
	leaves := old != nil && old.Maintenance && !n.Maintenance && old.Fault != FaultPower
	n.Unwatched = (n.Unwatched || leaves) && n.InUse() && n.PowerState == PowerOff && n.TargetPowerState == ""
}

// counter writes the failure counter, if that or anything else changed (P2).
func (s *step) counter(fails int) (Decision, error) {
	s.n.SyncFails = fails
	s.share(s.env.Facts.Shared)
	n, old := s.n, s.old
	sameErrors := fails == old.SyncFails && n.LastError == old.LastError && n.Refused == old.Refused
	sameMachine := n.Resolved == old.Resolved && n.Shared == old.Shared && n.Unproven == old.Unproven
	if sameErrors && sameMachine && n.Unwatched == old.Unwatched {
		return Decision{}, nil
	}
	return s.commit()
}

// correct adopts the power state that the hardware reports and emits a notification.
func (s *step) correct(hw PowerState) (Decision, error) {
	from := s.n.PowerState
	s.n.PowerState = hw
	s.share(s.env.Facts.Shared)
	s.notice(Notice{Action: "power_state_corrected", Status: Success, FromPower: from})
	return s.commit()
}

// retriesExceeded gives up on a node: it goes to maintenance with fault "power failure" (spec power.md section 6).
func (s *step) retriesExceeded(actual PowerState, cause string, fails int) (Decision, error) {
	n, from := s.n, s.n.PowerState
	text := fmt.Sprintf("During sync_power_state, max retries exceeded for node %s: actual state %s does not match expected state %s. Updating DB state to %s. Switching node to maintenance mode.",
		n.UUID, quoteState(actual), quoteState(from), quoteState(actual))
	if cause != "" {
		text += " Error: " + cause
	}
	n.PowerState, n.SyncFails = actual, fails
	s.fail("monitoring", "%s", text)
	if !n.Maintenance {
		n.Maintenance, n.MaintenanceReason, n.Fault = true, text, FaultPower
	}
	if from != actual {
		s.notice(Notice{Action: "power_state_corrected", Status: Success, FromPower: from})
	}
	return s.commit()
}

func quoteState(p PowerState) string {
	if p == PowerUnknown {
		return "None"
	}
	return "'" + string(p) + "'"
}

// apply ends a power failure: the BMC answers again (spec power.md section 7). last_error and the counter are left
// to the next matching sync.
func (m RecoverySample) apply(s *step) (Decision, error) {
	if s.env.Policy.Off(s.n, "power") != "" || m.Rev != s.old.Rev || !Recovering(s.n) || m.State == PowerError || s.env.Facts.PowerInvalid != "" {
		return Decision{}, nil
	}
	s.n.Maintenance, s.n.MaintenanceReason, s.n.Fault, s.n.Refused, s.n.Unproven = false, "", "", nil, false
	s.seenAgain(m.State)
	if s.n.PowerState == m.State {
		return s.commit()
	}
	s.found(m.State)
	return s.correct(m.State)
}
