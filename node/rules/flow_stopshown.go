// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/internal/belief"
	"ferrite/node/protection"
)

// This file lets clients see that a node is stopped at another machine (I7).
//
// With preflight_failure fail, the answers suit Metal3's operator. It takes a 409 for a busy node, and shows only failures. But at the
// fourth failure, it deletes a host without erasing it. After a 400, it keeps the error that it shows, and retries without counting.
// So a stopped node fails once, and answers 400 from then on.

// keepStopShown runs in every commit. Metal3 reads from last_error why a machine is not switched.
func (s *step) keepStopShown() {
	if s.n.WrongMachine() && s.n.LastError == "" {
		s.n.SetError(node.NoteOtherMachine, s.n.OtherMachine().Note)
	}
}

// endPowerFailureAtStop follows an answer of the BMC, and reports whether it has changed the node. The recovery ignores the readings
// of a stopped node, and Metal3 sends no request to a node with a fault.
func (s *step) endPowerFailureAtStop() bool {
	n := s.n
	if !n.WrongMachine() || !node.Recovering(n) {
		return false
	}

	n.EndHolds(node.HoldPower)
	belief.ResetRetries(n)
	n.SetError(node.NoteOtherMachine, n.OtherMachine().Note)
	return true
}

// asksToFail reports whether the step's message is a client's own request under preflight_failure fail.
func (s *step) asksToFail() bool {
	provision, _ := s.msg.(node.SetProvision)
	power, _ := s.msg.(node.SetPower)
	return (provision.FailFlow || power.FailFlow) && s.origin() == gate.Operator
}

// onlyStopped reports whether a stop is among some obstacles, and the node has no other one of its own.
func onlyStopped(obstacles []protection.Protection) bool {
	isStop := func(p protection.Protection) bool { return p.Kind.IsIdentity() }
	isOther := func(p protection.Protection) bool { return p.Via == gate.Own && !isStop(p) }
	return slices.ContainsFunc(obstacles, isStop) && !slices.ContainsFunc(obstacles, isOther)
}

// failStopped answers a request that a stop refuses.
func (s *step) failStopped(refusal *node.Error) (node.Decision, error) {
	m, provisions := s.msg.(node.SetProvision)
	if provisions && !hasFailed(s.old) && s.mayFailAtOnce(m) {
		return s.failAtOnce(m, refusal.Text)
	}

	refusal.Kind = node.Invalid
	return node.Decision{}, refusal
}

// keepFailedCleaning refuses the verb with which Metal3 would begin the next attempt to clean a stopped node.
func (s *step) keepFailedCleaning(op string) error {
	other := s.old.OtherMachine()
	if other == nil || s.old.ProvisionState != node.CleanFailed || !s.asksToFail() {
		return nil
	}
	return node.Refuse(op, s.old, node.Invalid, "%s", other.Note)
}

func hasFailed(n *node.Node) bool {
	return n.ProvisionState.Row().Failure || n.ProvisionState == node.ErrorState
}
