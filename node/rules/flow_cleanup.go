// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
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
	atBMC := s.stepsLeftAtBMC()
	switch parts := f.Drivers.HookStep(n, node.AfterFailure, node.StepCleanUp); {
	case k.State() == node.CleanUpWaits, !s.mayCleanUp():
	case k.State() == node.CleanUpRepeats && parts != nil:
		s.repeatSteps(atBMC, parts)
	case due >= 0:
		undo := n.Undo[due]
		s.begin(node.Intent{Verb: undo.Verb, Cleanup: true, Steps: []node.StepSpec{{Interface: "network", Step: undo.Verb, Args: undo.Args}}})
	case atBMC != nil:
		s.repeatSteps(atBMC, nil)
	}
	if n.Intent == nil && !outerChanged(s.old, n) {
		return node.Decision{}, nil
	}
	return s.commit()
}

// repeatSteps begins another try. A late power-off may meet an update that somebody has begun since (P12).
func (s *step) repeatSteps(atBMC, parts []node.StepSpec) {
	s.begin(node.Intent{Verb: node.VerbSteps, Cleanup: true, Steps: slices.Concat(atBMC, parts), SparesUpdate: atBMC != nil})
}

// mayCleanUp asks the gate whether a clean-up may begin. The machine may have left the ramdisk long ago (L6).
func (s *step) mayCleanUp() bool { return !gateStops(&s.env.Facts, s.n, gate.Resumes, gate.CleanUp) }

// portsRemain refuses the deletion of a node whose machine may be in a network of ours. No record would name those ports again (H4).
func (s *step) portsRemain(op string) error {
	n := s.n
	e := node.Refuse(op, n, node.Conflict, "Cannot delete node %s, which may still be in the agent's network (%s)", n.UUID, n.CleanUp().Reason())
	_, obstacles := protection.Check(&s.env.Facts, n, gate.Resumes, gate.CleanUp)
	switch {
	case n.Quarantined != "":
		e.Text += fmt.Sprintf(`. Its quarantine holds the clean-up: run "ferrite node release %s --allow unknown-state" first`, nodeWord(n))
	case len(obstacles) > 0:
		e.Text += ". This holds the clean-up: " + strings.TrimSuffix(protection.Describe(n, obstacles), ".")
	case n.Paused != nil:
		e.Text += ". To change its network_interface, abort its work first"
	}
	e.Err = node.ErrNotCleanedUp
	return e
}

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
