// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package oslo

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Fallback names the rule that stands in for undefined ones.
const Fallback = "default"

var errCycle = errors.New("it leads to rules that refer to each other in a circle")

// Set has rules by their names.
type Set map[string]*Expr

// Link resolves the references of a set, which must be done once before its rules are evaluated. It breaks the rules that lead into a
// cycle or exceed a bound.
func (s Set) Link() {
	for _, rule := range s {
		rule.each(s.resolve)
	}

	extents := map[*Expr]extent{}
	for _, rule := range s {
		measure(rule, extents)
	}
	for _, rule := range s {
		if err := extents[rule].err; err != nil {
			*rule = *Broken(err)
		}
	}
}

func (s Set) resolve(e *Expr) {
	if e.op != reference {
		return
	}

	rule := cmp.Or(s[e.name], s[Fallback])
	if rule == nil {
		*e = Expr{flaw: Flaw{Cause: fmt.Sprintf("the rule %.60q is not defined", e.name), Inert: true}}
		return
	}
	e.operands = []*Expr{rule}
}

// extent describes a rule together with those that it refers to.
type extent struct {
	depth, size int
	err         error
}

func measure(e *Expr, known map[*Expr]extent) extent {
	if x, found := known[e]; found {
		return x
	}
	known[e] = extent{err: errCycle} // for whoever meets it before it is measured

	x := extent{size: 1}
	for _, operand := range e.operands {
		part := measure(operand, known)
		x.depth = max(x.depth, part.depth+1)
		x.size = min(x.size+part.size, maxSize+1)
		x.err = cmp.Or(x.err, part.err)
	}
	if x.depth > maxDepth {
		x.err = cmp.Or(x.err, errTooDeep)
	}
	if x.size > maxSize {
		x.err = cmp.Or(x.err, errTooLarge)
	}

	known[e] = x
	return x
}

// each visits the parts of a rule, without those of the rules that it refers to.
func (e *Expr) each(visit func(*Expr)) {
	visit(e)
	if e.op == reference {
		return
	}
	for _, operand := range e.operands {
		operand.each(visit)
	}
}

// Flaws returns what cannot be evaluated in a linked rule itself.
func (e *Expr) Flaws() (flaws []Flaw) {
	e.each(func(part *Expr) {
		if part.op == unknown && !slices.Contains(flaws, part.flaw) {
			flaws = append(flaws, part.flaw)
		}
	})
	return flaws
}

// References returns the names of the rules that e refers to directly.
func (e *Expr) References() (names []string) {
	e.each(func(part *Expr) {
		if part.op == reference {
			names = append(names, part.name)
		}
	})
	return names
}
