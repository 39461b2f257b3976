// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/prose"
	"ferrite/internal/redact"
	"ferrite/node"
)

// term compares one field of a node.
type term struct {
	field
	name     string // of the field in the API
	text     string // as written
	operator string
	values   []pattern // for = and !=
	number   float64   // for <, <=, > and >=
	version  string    // the same for firmware
}

var termForm = regexp.MustCompile(`(?s)^([^=<>!"]+)(!=|<=|>=|=|<|>)([^=<>].*)?$`)

func parseTerm(word string) (term, error) {
	m := termForm.FindStringSubmatch(word)
	if m == nil {
		return term{}, errors.New("wanted a field, one of = != < <= > >=, and a value, without blanks between them")
	}
	name, f, err := findField(m[1])
	if err != nil {
		return term{}, err
	}
	t := term{field: f, name: name, text: word, operator: m[2]}
	if t.operator != "=" && t.operator != "!=" {
		err = t.parseBound(m[3])
		return t, err
	}
	for _, value := range splitUnquoted(m[3], func(c rune) bool { return c == ',' }) {
		if value == "" {
			return t, errors.New(`a value is missing: write "" for a field that is not set`)
		}
		if redact.HasURLSecret(strings.NewReplacer(`"`, "", "*", redact.Mask).Replace(value)) {
			return t, errors.New("the login and the signature of a URL cannot be compared: write * in their place")
		}
		if !strings.Contains(value, `"`) && strings.ContainsAny(value, "=<>'[") {
			return t, errors.New("wanted blanks between terms, and double quotes around a value that contains one of = < > ' [")
		}
		if len(splitUnquoted(value, func(c rune) bool { return c == '!' })) > 1 {
			return t, errors.New("! does not exclude a value: wanted a separate term FIELD!=VALUE, or double quotes around a value that contains it")
		}
		value = strings.ReplaceAll(value, `"`, "")
		if f.normalize != nil {
			value = f.normalize(value)
		}
		if f.anyCase {
			value = strings.ToUpper(value)
		}
		if f.count != nil && (strings.Trim(value, "0123456789*") != "" || strings.HasPrefix(value, "0")) {
			return t, fmt.Errorf(`%s is never %.80q: wanted a whole number above 0, or "" for unknown`, name, value)
		}
		p := newPattern(value)
		if f.allowed != nil && !slices.ContainsFunc(f.allowed, p.matches) {
			return t, fmt.Errorf("%s is never %.80q: wanted one of %s", name, value, prose.OneOf(f.allowed))
		}
		t.values = append(t.values, p)
	}
	return t, nil
}

// parseBound reads the right side of <, <=, > or >=.
func (t *term) parseBound(text string) (err error) {
	switch {
	case t.component != "":
		if t.version = strings.ReplaceAll(text, `"`, ""); !strings.ContainsAny(text, "0123456789") || strings.ContainsAny(text, "*,=<>!'") {
			return fmt.Errorf("wanted one version after %s, like 2.10.1", t.operator)
		}
	case objects[t.name] == nil && t.count == nil:
		return fmt.Errorf("%s is not a number: wanted = or !=", t.name)
	default:
		if t.number, err = strconv.ParseFloat(text, 64); err != nil || math.IsNaN(t.number) {
			return fmt.Errorf("wanted a number after %s", t.operator)
		}
	}
	return nil
}

func (t *term) holds(n *node.Node) bool {
	if t.component != "" {
		return t.readFirmware(n).satisfies(t)
	}
	return t.finds(n) != t.excludes()
}

// finds is holds with != read as =.
func (t *term) finds(n *node.Node) bool {
	switch {
	case t.anyCase:
		return t.equals(strings.ToUpper(t.value(n))) // serial numbers mostly need no copy for that
	case t.value != nil:
		return t.equals(t.value(n))
	case t.count != nil:
		return t.counts(t.count(n))
	case t.component != "":
		return t.readFirmware(n).found
	case t.values == nil:
		return slices.ContainsFunc(t.list(n), t.compares)
	}
	list := t.list(n)
	return slices.ContainsFunc(list, t.equals) || len(list) == 0 && t.equals("")
}

// equals reports whether one of the term's values matches. A wildcard does not match an unset field: owner=* means "has an owner".
func (t *term) equals(text string) bool {
	return slices.ContainsFunc(t.values, func(p pattern) bool { return (text != "" || len(p) == 1) && p.matches(text) })
}

func (t *term) counts(count int) bool {
	switch {
	case count == 0:
		return t.equals("")
	case t.values == nil:
		return t.accepts(cmp.Compare(float64(count), t.number))
	default:
		return t.equals(strconv.Itoa(count))
	}
}

// compares parses the field because clients store numbers as JSON numbers or as strings.
func (t *term) compares(text string) bool {
	x, err := strconv.ParseFloat(text, 64)
	return err == nil && !math.IsNaN(x) && t.accepts(cmp.Compare(x, t.number))
}

// accepts reports whether the result of a comparison satisfies <, <=, > or >=.
func (t *term) accepts(order int) bool {
	if order == 0 {
		return strings.HasSuffix(t.operator, "=")
	}
	return (order < 0) == (t.operator[0] == '<')
}
