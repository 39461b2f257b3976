// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"slices"

	"ferrite/internal/text/redact"
	"ferrite/node"
)

const (
	reasonField = "maintenance_reason"
	faultField  = "fault"
)

// ByReason returns a selector with only the terms maintenance_reason=VALUE, or else with the terms fault=VALUE; nil = there are none.
func (s *Selector) ByReason() *Selector {
	return cmp.Or(s.termsOf(reasonField), s.termsOf(faultField))
}

func (s *Selector) termsOf(field string) *Selector {
	terms := slices.DeleteFunc(slices.Clone(s.terms), func(t term) bool { return t.Name != field || t.excludes() })
	if len(terms) == 0 {
		return nil
	}
	return &Selector{terms: terms}
}

// Reasons returns those of a node's reasons for maintenance that the selector names; nil = it selects neither by a reason nor by a fault.
func (s *Selector) Reasons(n *node.Node) *node.Reasons {
	if byReason := s.termsOf(reasonField); byReason != nil {
		return byReason.namedReasons(n)
	}

	byFault := s.termsOf(faultField)
	switch {
	case byFault == nil:
		return nil
	case slices.ContainsFunc(byFault.terms, func(t term) bool { return !t.holds(n) }): // the fault has ended since the selection
		return &node.Reasons{}
	case n.Fault == "": // the term is fault=""
		return nil
	default:
		return n.ReasonOfFault()
	}
}

func (s *Selector) namedReasons(n *node.Node) *node.Reasons {
	fitsAll := func(reason string) bool {
		misses := func(t term) bool { return !t.equals(redact.URLSecrets(reason)) }
		return !slices.ContainsFunc(s.terms, misses)
	}
	spellsOut := func(t term) bool {
		isWhole := func(p pattern) bool { return len(p) == 1 && p.matches(redact.URLSecrets(n.MaintenanceReason)) }
		return slices.ContainsFunc(t.values, isWhole)
	}

	if slices.ContainsFunc(s.terms, spellsOut) { // its user has named each reason
		return n.ReasonsWhere(func(reason string) bool { return reason != "" || n.MaintenanceReason == "" })
	}
	return n.ReasonsWhere(fitsAll)
}

// WantsStayedOff reports whether the selector chooses machines because they have stayed off.
func (s *Selector) WantsStayedOff() bool {
	return slices.ContainsFunc(s.terms, func(t term) bool { return t.Name == "stayed_off" && t.equals("true") != t.excludes() })
}
