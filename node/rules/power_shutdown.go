// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ferrite/node"
)

// A system may ignore the button for as long as it likes. So a power-off takes the place of the operation that waits for it, in one
// commit, which also ends that operation's permits (P15).

// awaitsShutdown reports whether an operation, which may be nil, is a power action that waits for the machine's system.
func awaitsShutdown(i *node.Intent) bool {
	if i == nil || !i.IsPowerAction() || preparesPower(i) {
		return false
	}
	return i.Phase == phaseSoftOff || i.Target == node.SoftRebooting && i.Phase == phaseResetWait
}

// overrulesShutdown reports whether a power-off that is due after some time replaces the open operation.
func (s *step) overrulesShutdown(after time.Duration) bool {
	i := s.n.Intent
	if !awaitsShutdown(i) {
		return false
	}
	return after == 0 || !i.Forces || after < s.timeLeft(i)
}

// timeLeft returns the time of a power action's wait. A takeover does not put off a power-off that was announced.
func (s *step) timeLeft(i *node.Intent) time.Duration {
	if !i.Forces || i.Since.IsZero() {
		return i.Timeout
	}
	return min(max(i.Timeout-s.env.Since(i.Since), time.Second), i.Timeout)
}

// dropPowerAction ends the open power action for one that the same commit begins. Its command may have been sent.
func (s *step) dropPowerAction(why string) {
	i := s.n.Intent
	s.powerChanged(node.Done{})
	s.history("conductor", fmt.Sprintf("The wait for %q has ended: %s.", i.Target, why), false)
	s.n.TargetPowerState, s.n.Intent = "", nil
	s.notice(node.Notice{Action: "power_set", Status: node.Failure, ToPower: i.Target, Node: s.snap()})
	end := &s.d.Notices[len(s.d.Notices)-1]
	end.Request, end.Requester = i.Request, i.Requester
	if k := s.n.KeptOff; k != nil { // the next answer may show the result of that command
		k.RanIsFinal = true
	}
}

// openPowerOff cuts the power, after a shutdown that gets some time. A driver that cannot ask for one leaves nothing to wait for.
func (s *step) openPowerOff(grace time.Duration) {
	if grace == 0 || !slices.Contains(s.env.Facts.PowerTargets, node.SoftPowerOff) {
		s.openPower(node.PowerOff, 0, false)
		return
	}
	s.openPower(node.SoftPowerOff, grace, false)
	s.n.Intent.Forces = true
}

// forceOff follows a soft power-off that has failed with the power-off that its request has asked for.
func (s *step) forceOff(m node.Done) {
	was := s.n.Intent
	s.dropPowerAction(fmt.Sprintf("the power is cut, as was asked for (%s)", cmp.Or(m.ReadErr, m.Err)))
	s.env.Meta = node.Meta{By: was.By, RequestID: was.Request, Requester: was.Requester}
	if s.n.Refused.OfStored() { // the request has had its one try (S28)
		s.env.Meta.RequestID = ""
	}
	s.openPowerOff(0)
	s.n.Intent.SparesUpdate, s.n.Intent.BreaksUpdate = was.SparesUpdate, was.BreaksUpdate
}
