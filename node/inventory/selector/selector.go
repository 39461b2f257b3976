// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

// MaxNames is the number of names that the host ranges of one selector may expand to.
const MaxNames = 100_000

const (
	maxComparisons = 128 // wildcard patterns and field values: each one is tried on every node
	maxNameBytes   = 255 // the longest name of a node
)

// Selector is a parsed expression.
type Selector struct {
	include, exclude nameSet
	terms            []term

	expanded, comparisons int // counted against the limits
}

// nameSet is the union of name terms.
type nameSet struct {
	order    []string // exact names and UUIDs, as written
	exact    map[string]bool
	patterns []pattern
}

func (s *nameSet) empty() bool { return len(s.order)+len(s.patterns) == 0 }

func (s *nameSet) has(name, uuid string) bool {
	return s.exact[name] || s.exact[uuid] || slices.ContainsFunc(s.patterns, func(p pattern) bool { return p.matches(name) })
}

// Parse reads a selector. An empty one is an error, so that an unset shell variable cannot select the whole fleet.
func Parse(text string) (*Selector, error) {
	if !utf8.ValidString(text) {
		return nil, errors.New("the selector is not UTF-8")
	}
	if strings.Count(text, `"`)%2 != 0 {
		return nil, errors.New("a double quote is not closed")
	}
	s := &Selector{}
	for _, word := range splitUnquoted(strings.TrimPrefix(text, "\uFEFF"), unicode.IsSpace) {
		if err := s.add(word); err != nil {
			return nil, err
		}
		if s.comparisons > maxComparisons {
			return nil, fmt.Errorf("wanted at most %d field values and wildcard patterns, found more", maxComparisons)
		}
	}
	if s.include.empty() && s.exclude.empty() && len(s.terms) == 0 {
		return nil, errors.New("the selector is empty: wanted names like r[01-40]n[1-9], terms like power=on, or * for all nodes")
	}
	return s, nil
}

// Expanded returns how many names the selector's host ranges stand for. Its memory grows with that number.
func (s *Selector) Expanded() int { return s.expanded }

func (s *Selector) add(word string) error {
	switch {
	case word == "":
		return nil
	case strings.ContainsAny(word, "=<>"):
		t, err := parseTerm(word)
		if err != nil {
			return fmt.Errorf("term %.80q: %w", word, err)
		}
		s.terms = append(s.terms, t)
		s.comparisons += max(1, len(t.values))
		return nil
	case word[0] == '!':
		return s.addNames(&s.exclude, word[1:])
	default:
		return s.addNames(&s.include, word)
	}
}

var (
	uuidForm    = regexp.MustCompile(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	foreignRune = regexp.MustCompile(`[^-A-Za-z0-9._~*,\[\]{}]`) // hostrange explains braces
	brackets    = regexp.MustCompile(`\[([0-9]*)[^\]]*\]`)
)

func (s *Selector) addNames(set *nameSet, ranges string) error {
	if c := foreignRune.FindString(ranges); c != "" {
		return fmt.Errorf("term %.80q: no name contains %q: wanted names, !names or FIELD=VALUE, separated by blanks", ranges, c)
	}
	for first := range strings.SplitSeq(brackets.ReplaceAllString(ranges, "$1"), ",") { // before a range multiplies it
		if len(first) > maxNameBytes {
			return fmt.Errorf("name %.80q: wanted at most %d characters, found %d", first, maxNameBytes, len(first))
		}
	}
	names, err := hostrange.Expand(ranges, MaxNames)
	if err != nil {
		return err
	}
	if s.expanded += len(names); s.expanded > MaxNames {
		return fmt.Errorf("the host ranges stand for more than %d names: use a wildcard or field terms", MaxNames)
	}
	if set.exact == nil {
		set.exact = make(map[string]bool, len(names))
	}
	for _, name := range names {
		if len(name) == 36 && uuidForm.MatchString(name) {
			name = strings.ToLower(name)
		}
		if strings.Contains(name, "*") {
			set.patterns = append(set.patterns, newPattern(name))
			s.comparisons++
		} else if !set.exact[name] {
			set.exact[name] = true
			set.order = append(set.order, name)
		}
	}
	return nil
}

// splitUnquoted splits text at separators outside double quotes. It keeps the quotes and empty parts.
func splitUnquoted(text string, separator func(rune) bool) []string {
	var parts []string
	quoted, start := false, 0
	for i, c := range text {
		if c == '"' {
			quoted = !quoted
		} else if !quoted && separator(c) {
			parts = append(parts, text[start:i])
			start = i + utf8.RuneLen(c)
		}
	}
	return append(parts, text[start:])
}

// Matches reports whether the selector picks a node.
func (s *Selector) Matches(n *node.Node) bool {
	if !s.picksByName(n) {
		return false
	}
	for i := range s.terms {
		if !s.terms[i].holds(n) {
			return false
		}
	}
	return true
}

// picksByName reports whether the name terms pick a node.
func (s *Selector) picksByName(n *node.Node) bool {
	return (s.include.empty() || s.include.has(n.Name, n.UUID)) && !s.exclude.has(n.Name, n.UUID)
}

// Names returns the names and UUIDs that the selector spells out and does not exclude, in the order written.
// If complete is true, no other node can match.
func (s *Selector) Names() (names []string, complete bool) {
	names = slices.DeleteFunc(slices.Clone(s.include.order), func(name string) bool { return s.exclude.has(name, name) })
	return names, len(s.include.order) > 0 && len(s.include.patterns) == 0
}

// Excluded returns the names and UUIDs that the !name terms spell out.
func (s *Selector) Excluded() []string { return slices.Clone(s.exclude.order) }

// FieldTerms returns the field terms as a selector of their own, or "" if there are none.
func (s *Selector) FieldTerms() string {
	words := make([]string, len(s.terms))
	for i, t := range s.terms {
		words[i] = t.written
	}
	return strings.Join(words, " ")
}

// Fields returns the fields that the field terms read.
func (s *Selector) Fields() []Field {
	read := make([]Field, len(s.terms))
	for i, t := range s.terms {
		read[i] = t.Field
	}
	return read
}

// Bind returns a selector whose terms ask the lookups for the fields that a node's record lacks. Without it, those are unset.
func (s *Selector) Bind(lookups Lookups) *Selector {
	bound := *s
	bound.terms = slices.Clone(s.terms)
	for i, t := range s.terms {
		bound.terms[i].Field = t.Bind(lookups)
	}
	return &bound
}

// pattern is a text split at its * wildcards. Unlike in path.Match, no other character is special and * matches slashes.
type pattern []string

func newPattern(text string) pattern {
	for strings.Contains(text, "**") {
		text = strings.ReplaceAll(text, "**", "*")
	}
	return strings.Split(text, "*")
}

func (p pattern) matches(text string) bool {
	if len(p) == 1 {
		return text == p[0]
	}
	text, ok := strings.CutPrefix(text, p[0])
	for i := 1; ok && i < len(p)-1; i++ {
		_, text, ok = strings.Cut(text, p[i])
	}
	return ok && strings.HasSuffix(text, p[len(p)-1])
}
