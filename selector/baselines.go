// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"slices"

	"ferrite/node"
)

// Baselines answers the terms baseline and drift, which the node's own record cannot.
type Baselines interface {
	NamesOf(*node.Node) []string // of the baselines that select it
	DriftOf(*node.Node) string   // one of driftStates
}

var driftStates = []string{"equal", "different", "pending", "unknown", ""}

// noBaseline is what these terms read in a selector that was not bound.
func noBaseline(*node.Node) []string { return nil }

// ReadsBaselines reports whether the selector needs Bind.
func (s *Selector) ReadsBaselines() bool {
	return slices.ContainsFunc(s.terms, func(t term) bool { return t.name == "baseline" || t.name == "drift" })
}

// Bind returns a selector whose terms baseline and drift ask b.
func (s *Selector) Bind(b Baselines) *Selector {
	bound := *s
	bound.terms = slices.Clone(s.terms)
	for i, t := range s.terms {
		switch t.name {
		case "baseline":
			bound.terms[i].list = b.NamesOf
		case "drift":
			bound.terms[i].list = func(n *node.Node) []string { return []string{b.DriftOf(n)} }
		}
	}
	return &bound
}
