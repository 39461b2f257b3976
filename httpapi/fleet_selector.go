// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"strings"

	"ferrite/httpapi/internal/nodefields"
	"ferrite/node"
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
