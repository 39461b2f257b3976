// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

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
		if objects[name] == nil {
			return t, fmt.Errorf("%s is not a number: wanted = or !=", name)
		}
		if t.number, err = strconv.ParseFloat(m[3], 64); err != nil || math.IsNaN(t.number) {
			return t, fmt.Errorf("wanted a number after %s", t.operator)
		}
		return t, nil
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
		p := newPattern(value)
		if f.allowed != nil && !slices.ContainsFunc(f.allowed, p.matches) {
			return t, fmt.Errorf("%s is never %.80q: wanted one of %q", name, value, f.allowed)
		}
		t.values = append(t.values, p)
	}
	return t, nil
}

func (t *term) holds(n *node.Node) bool {
	if t.values == nil {
		return slices.ContainsFunc(t.list(n), t.compares)
	}
	var found bool
	if t.list == nil {
		found = t.equals(t.value(n))
	} else if list := t.list(n); len(list) == 0 {
		found = t.equals("")
	} else {
		found = slices.ContainsFunc(list, t.equals)
	}
	return found == (t.operator == "=")
}

// equals reports whether one of the term's values matches. A wildcard does not match an unset field: owner=* means "has an owner".
func (t *term) equals(text string) bool {
	return slices.ContainsFunc(t.values, func(p pattern) bool { return (text != "" || len(p) == 1) && p.matches(text) })
}

// compares parses the field because clients store numbers as JSON numbers or as strings.
func (t *term) compares(text string) bool {
	x, err := strconv.ParseFloat(text, 64)
	switch {
	case err != nil:
		return false
	case x == t.number:
		return strings.HasSuffix(t.operator, "=")
	case t.operator[0] == '<':
		return x < t.number
	default:
		return x > t.number
	}
}
