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
	"time"

	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// term compares one field of a node.
type term struct {
	Field
	written  string
	spelling *spelling // of an address; nil = it is none
	operator string
	values   []pattern // for = and !=
	number   float64   // for <, <=, > and >=
	version  string    // the same for firmware
	time     string    // the same for a time, in the form of its field
}

var termForm = regexp.MustCompile(`(?s)^([^=<>!"]+)(!=|<=|>=|=|<|>)([^=<>].*)?$`)

func parseTerm(word string) (term, error) {
	m := termForm.FindStringSubmatch(word)
	if m == nil {
		return term{}, errors.New("wanted a field, one of = != < <= > >=, and a value, without blanks between them")
	}
	f, err := Find(m[1])
	if err != nil {
		return term{}, err
	}
	t := term{Field: f.Bind(nil), written: word, spelling: spellings[f.Kind], operator: m[2]}
	if t.operator != "=" && t.operator != "!=" {
		err = t.parseBound(m[3])
		return t, err
	}
	for _, value := range splitUnquoted(m[3], func(c rune) bool { return c == ',' }) {
		if value == "" {
			return t, errors.New(`a value is missing: write "" for a field that is not set`)
		}
		if redact.HasURLSecret(strings.ReplaceAll(strings.ReplaceAll(value, `"`, ""), "*", redact.Mask)) {
			return t, errors.New("the login and the signature of a URL cannot be compared: write * in their place")
		}
		if !strings.Contains(value, `"`) && strings.ContainsAny(value, "=<>'[") {
			return t, errors.New("wanted blanks between terms, and double quotes around a value that contains one of = < > ' [")
		}
		if len(splitUnquoted(value, func(c rune) bool { return c == '!' })) > 1 {
			return t, errors.New("! does not exclude a value: wanted a separate term FIELD!=VALUE, or double quotes around a value that contains it")
		}
		p, err := t.parseValue(strings.ReplaceAll(value, `"`, ""))
		if err != nil {
			return t, err
		}
		t.values = append(t.values, p)
	}
	return t, nil
}

// parseValue reads one value of = or !=, and refuses one that the field never has.
func (t *term) parseValue(value string) (_ pattern, err error) {
	switch {
	case t.normalize != nil:
		value = t.normalize(value)
	case t.anyCase:
		value = strings.ToUpper(value)
	case t.spelling != nil && value != "":
		if value, err = t.spelling.ofTerm(value); err != nil {
			return nil, err
		}
	case t.count != nil && (strings.Trim(value, "0123456789*") != "" || strings.HasPrefix(value, "0")):
		return nil, fmt.Errorf(`%s is never %.80q: wanted a whole number above 0, or "" for unknown`, t.Name, value)
	}
	p := newPattern(value)
	if t.allowed != nil && !slices.ContainsFunc(t.allowed, p.matches) {
		return nil, fmt.Errorf("%s is never %.80q: wanted one of %s", t.Name, value, prose.OneOf(t.allowed))
	}
	return p, nil
}

// parseBound reads the right side of <, <=, > or >=.
func (t *term) parseBound(text string) (err error) {
	switch {
	case t.component != "":
		if t.version = strings.ReplaceAll(text, `"`, ""); !strings.ContainsAny(text, "0123456789") || strings.ContainsAny(text, "*,=<>!'") {
			return fmt.Errorf("wanted one version after %s, like 2.10.1", t.operator)
		}
	case t.isTime:
		if len(text) == len(time.DateOnly) {
			text += "T00:00:00Z"
		}
		bound, err := time.Parse(time.RFC3339, text)
		if err != nil {
			return fmt.Errorf("wanted a day or a time after %s, like 2026-03-01 or 2026-03-01T12:00:00Z", t.operator)
		}
		t.time = bound.UTC().Format(time.RFC3339)
	case !t.isMember && t.count == nil:
		return fmt.Errorf("%s is not a number: wanted = or !=", t.Name)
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
	case t.parts != nil:
		return t.equals(t.text(n)) || slices.ContainsFunc(t.parts(n), t.equals)
	case t.time != "":
		return t.text(n) != "" && t.accepts(cmp.Compare(t.text(n), t.time))
	case t.text != nil:
		return t.equals(t.text(n))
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
	if t.anyCase {
		text = strings.ToUpper(text) // serial numbers mostly need no copy for that
	} else if t.spelling != nil {
		text = t.spelling.ofNode(text)
	}
	return slices.ContainsFunc(t.values, func(p pattern) bool {
		if t.spelling != nil && isNetwork(p[0]) {
			return inNetwork(p[0], text)
		}
		return (text != "" || len(p) == 1) && p.matches(text)
	})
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
