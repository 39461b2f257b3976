// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package oslo

import (
	"cmp"
	"strings"
)

// Reach says which resources a question is about.
type Reach int

// For Some, a rule may hold although no resource satisfies it. For Every, it may fail although all do.
const (
	One Reach = iota
	Some
	Every
)

// Question is a caller and a resource.
type Question struct {
	Token         Token
	Kind          string // "node", "allocation" or "runbook"; "" = the rule gets no resource
	Reach         Reach
	Owner, Lessee string // of the one resource
}

// Holds evaluates a rule of a Set.
func (e *Expr) Holds(q *Question) bool { return e.holds(q, false) }

// holds evaluates a part of a rule. negated is also the value that does not help the caller.
func (e *Expr) holds(q *Question, negated bool) bool {
	switch e.op {
	case allOf, anyOf:
		decisive := e.op == anyOf
		for _, operand := range e.operands {
			if operand.holds(q, negated) == decisive {
				return decisive
			}
		}
		return !decisive
	case negation:
		return !e.operands[0].holds(q, !negated)
	case reference:
		return e.operands[0].holds(q, negated)
	case hasRole, hasAttribute, isLiteral:
		return e.compare(q, negated)
	default:
		return negated
	}
}

// compare evaluates KIND:MATCH.
func (e *Expr) compare(q *Question, negated bool) bool {
	wanted := e.match[0]
	aboutResource := false
	for i := 1; i < len(e.match); i += 2 {
		value, ofResource := q.target(e.match[i])
		if !ofResource && !q.Token.knows(e.match[i]) {
			return negated
		}
		if value == "" {
			return false
		}
		wanted += value + e.match[i+1]
		aboutResource = aboutResource || ofResource
	}

	found := e.name
	if e.op == hasAttribute {
		if !q.Token.knows(e.name) {
			return negated
		}
		found, _ = q.Token.attribute(e.name)
		ownsNothing := found == none && aboutResource && !negated // oslo.policy matches no project with no owner
		if found == "" || ownsNothing {
			return false
		}
	}

	switch {
	case aboutResource && q.Reach != One:
		return negated == (q.Reach == Every)
	case e.op == hasRole:
		return q.Token.hasRole(wanted, e.name == "role") || q.Token.Partial && negated
	default:
		return found == wanted
	}
}

// target returns the value of %(key)s; "" = there is no such key. Ironic's targets include the caller's attributes.
func (q *Question) target(key string) (value string, ofResource bool) {
	kind, field, _ := strings.Cut(key, ".")
	switch {
	case q.Kind != "" && kind == q.Kind && field == "owner":
		return cmp.Or(q.Owner, none), true
	case q.Kind == "node" && key == "node.lessee":
		return choose(q.Reach == One, q.Lessee, none), true
	case key == "config.service_project_name":
		return q.Token.ServiceProject, false
	case key == "system": // oslo.policy adds it to the caller alone
		return "", false
	default:
		value, _ = q.Token.attribute(key)
		return value, false
	}
}
