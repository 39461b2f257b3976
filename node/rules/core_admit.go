// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"errors"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// gateStops reports whether any protection stops some work.
func gateStops(f *node.Facts, n *node.Node, acts gate.Acts, from gate.Origin) bool {
	_, obstacles := protection.Check(f, n, acts, from)
	return len(obstacles) > 0
}

// admit asks the gate about the message of a step, and returns its rule's answer or the gate's refusal. Rules are pure, so the rule
// runs first: its decision shows which operation the message opens.
func (s *step) admit(d node.Decision, fault error) (node.Decision, error) {
	_, obstacles := protection.Check(&s.env.Facts, s.old, s.requestActs(), s.origin())
	obstacles = protection.Unaccepted(s.msg, obstacles)
	if len(obstacles) == 0 {
		if err := s.refusesStart(); err != nil && fault == nil {
			return node.Decision{}, err
		}
		return d, fault
	}
	e, refused := errors.AsType[*node.Error](fault)
	if refused && !answersBefore(obstacles, e) {
		return d, withObstacles(e, obstacles, s.old)
	}
	refusal := s.refusalFor(obstacles)
	if s.asksToFail() && onlyStopped(obstacles) {
		return s.failStopped(refusal)
	}
	if _, deletes := s.msg.(node.DeleteNode); deletes {
		return node.Decision{Notices: node.RefusedNotices(s.env.Now, "delete", s.old)}, refusal
	}
	return s.noteRefusedTeardown(obstacles), refusal
}

// refusesStart keeps a project from starting a machine that the site holds (G3). The power sync reads no machine in maintenance, so a
// record that says "on" proves nothing: a reboot looks first, and a power-on is refused regardless.
func (s *step) refusesStart() error {
	if s.env.Meta.Project == "" {
		return nil
	}
	power, _ := s.msg.(node.SetPower)
	looksFirst := power.Target.IsReboot() && s.old.PowerState == node.PowerOn
	starting := gate.Starts
	if s.old.PowerState != node.PowerOn {
		starting |= gate.TakesDown // a flow starts what it needs
	}
	if looksFirst || !s.requestActs().Has(starting) {
		return nil
	}
	return s.old.RefusesStartBy(s.env.Meta, s.msg)
}

// requestActs returns what the message of a step asks for.
func (s *step) requestActs() gate.Acts {
	drivers := s.env.Facts.Drivers
	switch m := s.msg.(type) {
	case node.SetPower, node.SetProvision, node.DeleteNode:
		return protection.RequestActs(s.old, m, s.planned)
	case node.RunChildStep:
		return gate.Resumes | drivers.StepActs(s.old, ownStep(m), false)
	case node.Passthru:
		if method, known := drivers.Of(s.old, "vendor").PassthruMethod(m.Method); known {
			return method.Acts.Declared()
		}
	}
	if s.old.Intent != nil || s.n.Intent == nil {
		return gate.Reads
	}
	declared := operations[s.n.Intent.Verb].acts
	if _, asked := interfacesOf(s.old, s.msg); asked || declared == 0 {
		return declared.Declared()
	}
	return gate.Reads // the conductor has opened it by itself, and the gate is asked about its effects
}

// origin returns where the request of a step comes from.
func (s *step) origin() gate.Origin {
	power, _ := s.msg.(node.SetPower)
	_, ofParent := s.msg.(node.RunChildStep)
	switch {
	case ofParent || power.For != "":
		return gate.Relative
	case s.env.Meta.Ticket != node.Ticket{}:
		return gate.Job
	default:
		return gate.Operator
	}
}
