// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/protection"
)

// onRestorePower ends the stops with one reason. After the last one, and when it is repeated, it starts what is meant to run (P15).
func (s *step) onRestorePower(m node.RestorePower) (node.Decision, error) {
	n, user := s.n, s.env.Meta.By
	if err := refusesRestore(n, m, user); err != nil {
		return node.Decision{}, err
	}
	if len(n.StopsAfter(m.Reason, user)) > 0 {
		if !n.HasStop(m.Reason) {
			return node.Decision{}, nil
		}
		n.EndStops(m.Reason, user)
		s.history("conductor", fmt.Sprintf("The stop for %q was ended by %s. The machine stays kept off for %s.",
			cmp.Or(m.Reason, n.StopReason()), by(user), n.QuotedStops()), false)
		return s.commit()
	}

	outcome, note := protection.AfterRestore(&s.env.Facts, n), node.NoteLeftOff
	if hasFailed(n) && !n.InterruptedByStop() { // in such a state, that note would say that a stop has failed the flow
		note = node.NoteNotRestored
	}
	switch {
	case outcome.AwaitsParent:
		return node.Decision{}, node.Refuse(m.MsgName(), n, node.Conflict, "The machine has its power from a parent that is kept off. Restore that first.").
			WithCode(errcode.KeptOff)
	case n.KeptOff != nil:
		n.EndStops(m.Reason, user)
		s.history("conductor", fmt.Sprintf("The machine is no longer kept off, by request of %s.", by(user)), false)
	case outcome == protection.Restore{}, n.TargetPowerState == node.PowerOn:
		return node.Decision{}, nil
	}

	n.DropError(node.NoteLeftOff)
	n.DropError(node.NoteNotRestored)
	if outcome.Starts {
		return s.startAgain(m.MsgName())
	}
	if outcome.LeftOff != "" {
		n.SetError(note, outcome.LeftOff)
	}
	return s.commit()
}

func refusesRestore(n *node.Node, m node.RestorePower, user string) error {
	left := n.StopsAfter(m.Reason, user)
	for _, h := range n.Stops() {
		if !slices.Contains(left, h) && !m.Asked.IsZero() && h.Since.After(m.Asked) {
			return node.Refuse(m.MsgName(), n, node.Conflict,
				`The machine stays off, because it was stopped again after this restore began (%q). To end that stop, repeat the restore.`, h.Reason)
		}
	}
	return node.RefusesRestore(m.Reason, n)
}

// startAgain begins the power-on of a restore. A power-off that is still under way ends for it.
func (s *step) startAgain(op string) (node.Decision, error) {
	n := s.n
	if n.TargetPowerState == node.PowerOff && switchesOff(n.Intent) {
		s.dropPowerAction("the machine is restored")
	} else if err := s.locked(op); err != nil {
		return node.Decision{}, err
	}
	if why := s.env.Facts.PowerInvalid; why != "" {
		s.failWith(node.NoteNotRestored, "conductor", why)
		return s.commit()
	}
	s.openPower(node.PowerOn, 0, false)
	n.Intent.Restores = true
	return s.commit()
}
