// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"strings"

	"ferrite/httpapi/internal/nodefields"
	"ferrite/httpapi/internal/ops"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// parseSelector returns a selector and its predicate, and notes whether the answer can be cached and watched.
func (r *request) parseSelector(text string) (*selector.Selector, func(*node.Node) bool, error) {
	s, matches, err := r.caller().Select(text)
	if err != nil {
		return nil, nil, err
	}
	for _, f := range s.Fields() {
		if f.Source == selector.Elsewhere {
			r.untracked = f.Name
		}
	}
	return s, matches, nil
}

// reviewSelector warns of exclusions that may be mistyped, and of versions that cannot be compared.
func reviewSelector(c ops.Caller, text string) []string {
	s, _, err := ops.SelectorFor(c.FieldsFor(c.Who), text)
	if err != nil || !s.Excludes() && !s.ComparesFirmware() {
		return nil
	}
	review := s.NewReview()
	c.EachReadable(c.Who, s, review.Add)
	return review.Warnings()
}

type fieldList struct {
	Fields []nodefields.Listed `json:"fields"`
}

// listFields is GET /v1/x/fields.
func listFields(r *request) error { return r.document(fieldList{r.s.site.FieldsFor(r.who).List()}) }

// showIncomparable is GET /v1/x/firmware/incomparable?selector=.
func showIncomparable(r *request) error {
	text, _ := r.arg("selector")
	s, _, err := r.parseSelector(text)
	if err != nil {
		return err
	}
	left := s.NewIncomparables()
	r.s.site.EachReadable(r.who, s, left.Add)
	return r.marshal(http.StatusOK, map[string]any{"warnings": append([]string{}, left.Warnings()...)})
}

// selectorFilter is ?selector=, which Ironic's routes take only from clients that ask for extensions (P6).
func selectorFilter(r *request, text string) (func(*node.Node) bool, error) {
	if !r.extended() && !r.ownPath() {
		return nil, invalid("Unexpected arguments: selector. It needs the header \"%s: 1\".", wire.HeaderExtensions)
	}
	_, matches, err := r.parseSelector(text)
	return matches, err
}

// checkRepeatedSelectors applies the limits of one selector to all of a query's together, before any of them is kept.
func (r *request) checkRepeatedSelectors() error {
	texts := r.args("selector")
	if len(texts) < 2 {
		return nil
	}

	// The joined text only counts: its names would add to each other, while the arguments narrow each other.
	if _, err := selector.Parse(strings.Join(texts, " ")); err != nil {
		return invalid("Invalid selector: %s", err)
	}
	return nil
}

// selectTargets returns the nodes that a selector names in the order written, then its other matches in order of creation.
// Without field terms, a name that no node has becomes a target too, so that the job reports it. It records the selector in spec.
func (r *request) selectTargets(spec *inventory.JobSpec, text string) ([]inventory.JobTarget, error) {
	s, matches, err := r.parseSelector(text)
	if err != nil {
		return nil, err
	}
	if len(text) > shownSelector {
		text = strings.ToValidUTF8(text[:shownSelector], "") + "..."
	}
	if spec.SetSelector(text, s.FieldTerms()); len(spec.FieldTerms()) > maxFieldTerms {
		return nil, invalid("The field terms of the selector have %d bytes: wanted at most %d.", len(spec.FieldTerms()), maxFieldTerms)
	}
	for _, name := range s.Excluded() {
		if r.lookupNode(name) == nil {
			r.node = ""
			return nil, invalid("The selector excludes %q, but there is no such node: correct the name or remove it.", name)
		}
	}
	var targets []inventory.JobTarget
	seen := map[string]bool{}
	add := func(n *node.Node) bool {
		if !seen[n.UUID] && matches(n) {
			seen[n.UUID] = true
			targets = append(targets, inventory.JobTarget{UUID: n.UUID, Name: n.Name})
		}
		return len(targets) <= maxJobNodes
	}
	names, complete := s.Names()
	reportMissing := len(s.Fields()) == 0
	for _, name := range names {
		if n := r.lookupNode(name); n != nil {
			add(n)
		} else if reportMissing {
			targets = append(targets, inventory.JobTarget{Name: name})
		}
	}
	if r.node = ""; !complete {
		r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool { return !ops.Finds(r.who, n) || add(n) })
	}
	switch {
	case len(seen) == 0:
		return nil, errcode.Mark(errcode.NoMatch, invalid("The selector %.80q matches no node.", text))
	case len(targets) > maxJobNodes:
		return nil, invalid("The selector matches more than %d nodes: split the job.", maxJobNodes)
	}
	return targets, nil
}
