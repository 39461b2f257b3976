// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"fmt"
	"slices"

	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Incomparables collects the nodes that a selector leaves out only because their firmware versions cannot be compared with its own.
type Incomparables struct {
	selector *Selector
	byTerm   []leftOut // in the order of the selector's terms
}

type leftOut struct {
	nodes   []string
	example string // a version that the first of them reports

	listed bool // some node has the component
}

// ComparesFirmware reports whether the selector has a firmware term. Without one, there are no Incomparables.
func (s *Selector) ComparesFirmware() bool {
	return slices.ContainsFunc(s.terms, func(t term) bool { return t.component != "" })
}

// NewIncomparables returns an empty collection. Pass it every node that the caller may see.
func (s *Selector) NewIncomparables() *Incomparables {
	return &Incomparables{selector: s, byTerm: make([]leftOut, len(s.terms))}
}

// Add records a node, if nothing else keeps the selector from picking it.
func (x *Incomparables) Add(n *node.Node) {
	s := x.selector
	for i := range s.terms {
		if t, l := &s.terms[i], &x.byTerm[i]; !l.listed {
			l.listed = t.component == "" || !t.readFirmware(n).lacks
		}
	}
	if !s.picksByName(n) {
		return
	}
	var undecided []int
	var examples []string
	for i := range s.terms {
		t := &s.terms[i]
		if t.holds(n) {
			continue
		}
		if t.component == "" {
			return
		}
		r := t.readFirmware(n)
		if !r.undecided(t) {
			return
		}
		undecided, examples = append(undecided, i), append(examples, r.example)
	}
	for k, i := range undecided {
		l := &x.byTerm[i]
		l.nodes, l.example = append(l.nodes, cmp.Or(n.Name, n.UUID)), cmp.Or(l.example, examples[k])
	}
}

// Warnings returns a sentence for each term that leaves nodes out, or whose component no node has.
func (x *Incomparables) Warnings() (warnings []string) {
	for i, l := range x.byTerm {
		if t := &x.selector.terms[i]; !l.listed && node.IsInventoryName(t.component) {
			warnings = append(warnings, fmt.Sprintf(`No node reports a component %s: "ferrite node firmware --all" lists the names.`, t.component))
		}
		if len(l.nodes) > 0 {
			warnings = append(warnings, fmt.Sprintf("The term %.200s leaves out %s whose version, like %q, cannot be compared with it: %s.",
				x.selector.terms[i].written, prose.Count(len(l.nodes), "node"), l.example, shortFold(l.nodes)))
		}
	}
	return warnings
}
