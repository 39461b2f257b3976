// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
	"ferrite/node/gate"
)

func (s *step) onRepeatCleanUp() (node.Decision, error) {
	n, f := s.n, &s.env.Facts
	if n.Busy() {
		return node.Decision{}, nil
	}
	k := newKeeper(&s.env, s.old, n)
	if f.Wiring.OwnPorts {
		k.SuspectPorts()
	}
	k.prune()
	k.KeepIn(n, s.env.Now)
	due := slices.IndexFunc(n.Undo, func(u node.ChangeVIF) bool { return u.Args[vifInDoubt] != true })
	switch parts := f.Drivers.HookStep(n, node.AfterFailure, node.StepCleanUp); {
	case k.State() == node.CleanUpWaits, !s.mayCleanUp():
	case k.State() == node.CleanUpRepeats && parts != nil:
		s.begin(node.Intent{Verb: node.VerbSteps, Cleanup: true, Steps: parts})
	case due >= 0:
		undo := n.Undo[due]
		s.begin(node.Intent{Verb: undo.Verb, Cleanup: true, Steps: []node.StepSpec{{Interface: "network", Step: undo.Verb, Args: undo.Args}}})
	}
	if n.Intent == nil && !outerChanged(s.old, n) {
		return node.Decision{}, nil
	}
	return s.commit()
}

// mayCleanUp asks the gate whether a clean-up may begin. The machine may have left the ramdisk long ago (L6).
func (s *step) mayCleanUp() bool { return !gateStops(&s.env.Facts, s.n, gate.Resumes, gate.CleanUp) }

func (s *step) onCleanUpForDeletion() (node.Decision, error) {
	n, f := s.n, &s.env.Facts
	parts := f.Drivers.HookStep(n, node.AfterFailure, node.StepCleanUp)
	due := f.Wiring.OwnPorts || n.CleanUp().Ports
	held := n.Intent != nil || !s.mayCleanUp()
	if !due || held || parts == nil {
		return node.Decision{}, nil
	}
	s.history("conductor", "The machine is taken out of the agent's network, because the node is being deleted.", false)
	s.begin(node.Intent{Verb: node.VerbSteps, Cleanup: true, Steps: parts})
	return s.commit()
}
