// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// shownNames bounds the host range in a warning, in bytes.
const shownNames = 200

// Review looks for exclusions that may be mistyped. Such a term is valid, and selects the nodes that it was meant to protect.
// An exclusion is judged on the nodes that the selector would pick without any of its exclusions. It also names the nodes that are left
// out because their firmware versions cannot be compared.
type Review struct {
	names    map[string]bool // the !names that have excluded a node
	patterns []bool          // the same for each !pattern
	terms    []termReview    // one for each != term

	Incomparables
}

// termReview is what one != term has done so far.
type termReview struct {
	*term
	used    []bool   // whether each value has excluded a node
	unknown []string // selected nodes on which the field has no value
}

// Excludes reports whether the selector has a ! or != term.
func (s *Selector) Excludes() bool {
	return !s.exclude.empty() || slices.ContainsFunc(s.terms, func(t term) bool { return t.excludes() })
}

// HasNames reports whether the selector has a name term without a !.
func (s *Selector) HasNames() bool { return !s.include.empty() }

func (t *term) excludes() bool { return t.operator == "!=" }

// NewReview starts a review. Pass it every node that the caller may see.
func (s *Selector) NewReview() *Review {
	r := &Review{names: map[string]bool{}, patterns: make([]bool, len(s.exclude.patterns)), Incomparables: *s.NewIncomparables()}
	for i := range s.terms {
		if t := &s.terms[i]; t.excludes() {
			r.terms = append(r.terms, termReview{term: t, used: make([]bool, len(t.values))})
		}
	}
	return r
}

// Add records what the exclusions do to a node.
func (r *Review) Add(n *node.Node) {
	r.Incomparables.Add(n)
	s := r.selector
	named := s.include.empty() || s.include.has(n.Name, n.UUID)
	if !named || slices.ContainsFunc(s.terms, func(t term) bool { return !t.excludes() && !t.holds(n) }) {
		return
	}
	for _, ident := range []string{n.Name, n.UUID} {
		if s.exclude.exact[ident] {
			r.names[ident] = true
		}
	}
	for i, p := range s.exclude.patterns {
		r.patterns[i] = r.patterns[i] || p.matches(n.Name)
	}
	selected := s.Matches(n)
	for i := range r.terms {
		r.terms[i].add(n, selected)
	}
}

func (t *termReview) add(n *node.Node, selected bool) {
	if selected {
		if t.isUnknown(n) {
			t.unknown = append(t.unknown, cmp.Or(n.Name, n.UUID))
		}
		return
	}
	for i := range t.values {
		t.used[i] = t.used[i] || t.withValue(t.values[i]).finds(n)
	}
}

// withValue returns the term with one value in place of its own.
func (t *term) withValue(p pattern) *term {
	single := *t
	single.values = []pattern{p}
	return &single
}

// isUnknown reports whether a node has no value in the term's field. No traits, no fault and no target state are facts, not gaps.
func (t *term) isUnknown(n *node.Node) bool {
	switch {
	case t.Name == "power_state":
		return n.ShownPower() == ""
	case t.Name == "traits", t.allowed != nil:
		return false
	default:
		return t.withValue(pattern{""}).finds(n)
	}
}

// Warnings returns a sentence for each finding.
func (r *Review) Warnings() (warnings []string) {
	idle := slices.DeleteFunc(r.selector.Excluded(), func(name string) bool { return r.names[name] })
	for i, p := range r.selector.exclude.patterns {
		if !r.patterns[i] {
			idle = append(idle, p.String())
		}
	}
	if len(idle) > 0 {
		warnings = append(warnings, fmt.Sprintf("The term !%s excludes no node: check its spelling.", shortFold(idle)))
	}
	for _, t := range r.terms {
		warnings = append(warnings, t.warnings()...)
	}
	return append(warnings, r.Incomparables.Warnings()...)
}

func (t *termReview) warnings() (warnings []string) {
	var idle []string
	for i, p := range t.values {
		if !t.used[i] {
			idle = append(idle, fmt.Sprintf("%.80q", p))
		}
	}
	text := fmt.Sprintf("%.200s", t.written)
	switch {
	case len(idle) == len(t.values):
		warnings = append(warnings, fmt.Sprintf("The term %s excludes no node: check its spelling.", text))
	case len(idle) > 0 && t.allowed == nil: // Parse has checked the spelling of the others
		warnings = append(warnings, fmt.Sprintf("The term %s excludes no node by %s: check the spelling.", text, strings.Join(idle, " or ")))
	}
	if len(t.unknown) > 0 {
		field, _, _ := strings.Cut(text, "!=")
		warnings = append(warnings, fmt.Sprintf("The term %s selects %s whose %s is not known: %s.", text, prose.Count(len(t.unknown), "node"), field, shortFold(t.unknown)))
	}
	return warnings
}

// String returns the pattern with its wildcards.
func (p pattern) String() string { return strings.Join(p, "*") }

func shortFold(names []string) string { return hostrange.Shorten(hostrange.Fold(names), shownNames) }
