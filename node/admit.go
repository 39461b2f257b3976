// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"errors"
	"slices"

	"ferrite/node/gate"
)

// This file asks the gate: for a request before it is committed, and for an effect before it is sent (G1).

// check asks the gate about some work on a node's machine.
func (f *Facts) check(n *Node, acts gate.Acts, from gate.Origin) (gate.Pass, []Protection) {
	if acts == gate.Reads { // most messages need no look at other nodes
		return gate.Check[*Node](acts, from, nil)
	}
	return gate.Check(acts, from, f.Protections(n, acts))
}

// stops reports whether any protection stops some work.
func (f *Facts) stops(n *Node, acts gate.Acts, from gate.Origin) bool {
	pass, _ := f.check(n, acts, from)
	return !pass.Valid()
}

// Obstacles returns the protections that stop a power, provision or delete request, the most serious one first. plan is that of a
// provision request, and nil for any other.
func (f *Facts) Obstacles(n *Node, m Msg, plan *FlowPlan, from gate.Origin) []Protection {
	_, obstacles := f.check(n, n.RequestActs(m, plan), from)
	return obstacles
}

// Admit asks the gate about an effect of the node's open operation. A permit needs the pass.
func (f *Facts) Admit(n *Node, e Effect) (gate.Pass, []Protection) {
	if !Commands(e) {
		return gate.Check[*Node](gate.Reads, gate.Accepted, nil)
	}
	return f.check(n, e.Acts, n.Intent.origin(e))
}

// HeldByDoubt reports whether doubt is among some obstacles. It puts a flow on hold, where any other obstacle fails it.
func HeldByDoubt(obstacles []Protection) bool { return has(obstacles, gate.Doubt) }

func has(protections []Protection, kind gate.Kind) bool {
	return slices.ContainsFunc(protections, func(p Protection) bool { return p.Kind == kind })
}

// admit asks the gate about the message of a step, and returns its rule's answer or the gate's refusal. Rules are pure, so the rule
// runs first: its decision shows which operation the message opens.
func (s *step) admit(d Decision, fault error) (Decision, error) {
	_, obstacles := s.env.Facts.check(s.old, s.requestActs(), s.origin())
	if len(obstacles) == 0 {
		return d, fault
	}
	e, refused := errors.AsType[*Error](fault)
	if refused && !answersBefore(obstacles, e) {
		return d, withFirmwareWarning(e, obstacles, s.old)
	}
	refusal := s.refusalFor(obstacles)
	if _, deletes := s.msg.(DeleteNode); deletes {
		return Decision{Notices: RefusedNotices(s.env.Now, "delete", s.old)}, refusal
	}
	return Decision{}, refusal
}

// requestActs returns what the message of a step asks for.
func (s *step) requestActs() gate.Acts {
	drivers := s.env.Facts.Drivers
	switch m := s.msg.(type) {
	case SetPower, SetProvision, DeleteNode:
		return s.old.RequestActs(m, s.planned)
	case RunChildStep:
		return gate.Resumes | drivers.StepActs(s.old, m.own(), false)
	case Passthru:
		if method, known := drivers.Of(s.old, "vendor").PassthruMethod(m.Method); known {
			return method.Acts.Declared()
		}
	}
	if s.old.Intent != nil || s.n.Intent == nil {
		return gate.Reads
	}
	declared := operations[s.n.Intent.Verb].acts
	if _, asked := s.msg.(works); asked || declared == 0 {
		return declared.Declared()
	}
	return gate.Reads // the conductor has opened it by itself, and the gate is asked about its effects
}

// origin returns where the request of a step comes from.
func (s *step) origin() gate.Origin {
	power, _ := s.msg.(SetPower)
	_, ofParent := s.msg.(RunChildStep)
	switch {
	case ofParent || power.For != "":
		return gate.Relative
	case s.env.Meta.Ticket != Ticket{}:
		return gate.Job
	default:
		return gate.Operator
	}
}
