// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package oslo

import (
	"errors"
	"fmt"
	"strings"
)

// The bounds of a rule. Depth and size include the rules that it refers to, and so bound the work of a verdict.
const (
	maxBytes = 16 << 10
	maxDepth = 64
	maxSize  = 4096
)

var (
	errTooDeep  = fmt.Errorf("it is nested more than %d levels deep", maxDepth)
	errTooLarge = fmt.Errorf("it has more than %d parts or %d bytes", maxSize, maxBytes)
)

type operator int

const (
	unknown operator = iota
	allOf            // true without operands
	anyOf            // false without operands
	negation
	reference
	hasRole
	hasAttribute
	isLiteral
)

// Expr is a rule, or a part of one.
type Expr struct {
	op       operator
	operands []*Expr
	name     string   // of the rule or the attribute, or the literal's value
	match    []string // texts alternate with keys of the target
	flaw     Flaw     // why it is unknown
}

// Flaw is why a rule, or a part of it, cannot be evaluated.
type Flaw struct {
	Cause string
	Inert bool // the part is never true in oslo.policy either
}

// Broken returns a rule that cannot be evaluated.
func Broken(cause error) *Expr { return &Expr{flaw: Flaw{Cause: cause.Error()}} }

// Parse reads a rule. The empty one allows everybody.
func Parse(text string) *Expr {
	if text == "" {
		return &Expr{op: allOf}
	}
	if len(text) > maxBytes {
		return Broken(errTooLarge)
	}

	p := parser{words: split(text)}
	e := p.alternatives(0)
	if len(p.words) > 0 {
		p.fail(fmt.Errorf(`it has %.60q where "and", "or" or its end should be`, p.words[0]))
	}
	if p.err != nil {
		return Broken(p.err)
	}
	return e
}

// ParseLists reads the old form of a rule, in which all checks of any one list must hold.
func ParseLists(lists [][]string) *Expr {
	if len(lists) == 0 {
		return &Expr{op: allOf}
	}

	e := &Expr{op: anyOf}
	for _, checks := range lists {
		all := &Expr{op: allOf}
		for _, text := range checks {
			all.operands = append(all.operands, parseCheck(text))
		}
		if len(checks) > 0 {
			e.operands = append(e.operands, all)
		}
	}
	return e
}

// Is reports whether e does nothing but refer to a rule.
func (e *Expr) Is(rule string) bool {
	isList := e.op == allOf || e.op == anyOf
	if isList && len(e.operands) == 1 {
		return e.operands[0].Is(rule)
	}
	return e.op == reference && e.name == rule
}

// split returns the words of a rule. A parenthesis is a word only at the edge of another, because checks contain them too.
func split(text string) (words []string) {
	for field := range strings.FieldsSeq(text) {
		opened := strings.TrimLeft(field, "(")
		word := strings.TrimRight(opened, ")")
		for range len(field) - len(opened) {
			words = append(words, "(")
		}
		if word != "" {
			words = append(words, word)
		}
		for range len(opened) - len(word) {
			words = append(words, ")")
		}
	}
	return words
}

type parser struct {
	words []string // those that are left
	err   error    // the first one
}

func (p *parser) fail(err error) {
	if p.err == nil {
		p.err = err
	}
	p.words = nil
}

func (p *parser) take(word string) bool {
	found := len(p.words) > 0 && strings.EqualFold(p.words[0], word)
	if found {
		p.words = p.words[1:]
	}
	return found
}

func (p *parser) alternatives(depth int) *Expr {
	return p.series(anyOf, "or", func() *Expr {
		return p.series(allOf, "and", func() *Expr { return p.operand(depth) })
	})
}

func (p *parser) series(op operator, separator string, next func() *Expr) *Expr {
	operands := []*Expr{next()}
	for p.take(separator) {
		operands = append(operands, next())
	}
	if len(operands) == 1 {
		return operands[0]
	}
	return &Expr{op: op, operands: operands}
}

func (p *parser) operand(depth int) *Expr {
	if len(p.words) == 0 {
		p.fail(errors.New("it ends where a check should be"))
		return nil
	}

	word := p.words[0]
	switch {
	case depth > maxDepth:
		p.fail(errTooDeep)
		return nil
	case p.take("not"):
		return &Expr{op: negation, operands: []*Expr{p.operand(depth + 1)}}
	case p.take("("):
		e := p.alternatives(depth + 1)
		if !p.take(")") {
			p.fail(errors.New(`it lacks "and", "or" or a closing parenthesis`))
		}
		return e
	case p.take(")"), p.take("and"), p.take("or"), isQuoted(word):
		p.fail(fmt.Errorf("it has %.60q where a check should be", word))
		return nil
	default:
		p.words = p.words[1:]
		return parseCheck(word)
	}
}

func isQuoted(word string) bool {
	return len(word) > 1 && word[0] == word[len(word)-1] && strings.Contains(`'"`, word[:1])
}
