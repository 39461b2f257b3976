// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"slices"

	"ferrite/internal/redact"
	"ferrite/node"
)

const reasonField = "maintenance_reason"

// ByReason returns a selector with only the terms maintenance_reason=VALUE; nil = there are none.
func (s *Selector) ByReason() *Selector {
	terms := slices.DeleteFunc(slices.Clone(s.terms), func(t term) bool { return t.Name != reasonField || t.excludes() })
	if len(terms) == 0 {
		return nil
	}
	return &Selector{terms: terms}
}

// Reasons returns those of a node's reasons for maintenance that the selector names; nil = it does not select by a reason.
func (s *Selector) Reasons(n *node.Node) *node.Reasons {
	byReason := s.ByReason()
	if byReason == nil {
		return nil
	}

	fitsAll := func(reason string) bool {
		misses := func(t term) bool { return !t.equals(redact.URLSecrets(reason)) }
		return !slices.ContainsFunc(byReason.terms, misses)
	}
	spellsOut := func(t term) bool {
		isWhole := func(p pattern) bool { return len(p) == 1 && p.matches(redact.URLSecrets(n.MaintenanceReason)) }
		return slices.ContainsFunc(t.values, isWhole)
	}

	if slices.ContainsFunc(byReason.terms, spellsOut) { // its user has named each reason
		return n.ReasonsWhere(func(reason string) bool { return reason != "" || n.MaintenanceReason == "" })
	}
	return n.ReasonsWhere(fitsAll)
}
