// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recording

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"ferrite/node/placeholder"
)

const digits = "0123456789"

// common are names that identify nobody, and that mean something else in other places.
var common = []string{"admin", "administrator", "bmc", "disabled", "enabled", "host", "local", "localdomain", "localhost", "operator", "root", "server", "system", "user"}

// standIns gives each value the same replacement every time. They are counted and not derived, so they reveal nothing.
type standIns struct {
	given  map[string]string // by the value in lower case
	counts map[string]int    // by kind

	anywhere map[string]string // values that are unlikely to occur by chance, as they were written
	words    map[string]string // the others, in lower case
	domains  map[string]bool   // of the known hosts, as domainOf returns them
}

func newStandIns() standIns {
	return standIns{map[string]string{}, map[string]int{}, map[string]string{}, map[string]string{}, map[string]bool{}}
}

// of returns the stand-in of a value. form makes the nth of its kind.
func (s standIns) of(kind, value string, form func(n int) string) string {
	key := strings.ToLower(value)
	if s.given[key] == "" {
		s.counts[kind]++
		s.given[key] = form(s.counts[kind])
	}
	return s.given[key]
}

// note has a value replaced in other texts too.
func (s standIns) note(value, standIn string) {
	lower := strings.ToLower(value)
	mixed := strings.ContainsAny(value, digits) && strings.Trim(value, digits) != ""
	switch {
	case len(value) < 3 || slices.Contains(common, lower):
	case len(value) >= 8, len(value) >= 5 && mixed:
		for _, spelling := range []string{value, lower, strings.ToUpper(value), url.PathEscape(value)} {
			s.anywhere[spelling] = cmp.Or(s.anywhere[spelling], standIn)
		}
	default:
		s.words[lower] = cmp.Or(s.words[lower], standIn)
	}
}

// replacer tries the longest values first, because one may contain another.
func (s standIns) replacer() *strings.Replacer {
	var pairs []string
	longestFirst := func(a, b string) int { return cmp.Or(len(b)-len(a), cmp.Compare(a, b)) }
	for _, value := range slices.SortedFunc(maps.Keys(s.anywhere), longestFirst) {
		pairs = append(pairs, value, s.anywhere[value])
	}
	return strings.NewReplacer(pairs...)
}

// replace returns the stand-in of a value, and notes both. A placeholder stays, because the drivers treat it as no value.
func (s standIns) replace(kind, text string, form func(n int) string) string {
	value := placeholder.Drop(text)
	if value == "" {
		return text
	}
	standIn := s.of(kind, value, form)
	s.note(value, standIn)
	return standIn
}

func (s standIns) name(prefix, text string) string {
	return s.replace(prefix, text, func(n int) string { return fmt.Sprint(prefix, n) })
}

// serial keeps the length, because the same number may have to fit into a FRU.
func (s standIns) serial(text string) string {
	const longest = 63
	width := min(len(strings.TrimSpace(text)), longest) - len("SN")
	return s.replace("serial", text, func(n int) string { return fmt.Sprintf("SN%0*d", max(width, 1), n) })
}

// host also notes the two parts of a full name, which occur alone.
func (s standIns) host(text string) string {
	if _, err := netip.ParseAddr(text); err == nil { // it has a form
		return text
	}
	first, domain, _ := strings.Cut(text, ".")
	if domain == "" {
		return s.name("host-", text)
	}
	if known := domainOf(text); known != "" {
		s.domains[known] = true
	}
	standIn := s.name("host-", first) + "." + s.name("domain-", domain)
	return s.replace("full name", text, func(int) string { return standIn })
}

// domainOf returns the last two labels of a host name in lower case; "" = it has none, or is a number.
func domainOf(host string) string {
	labels := strings.Split(strings.ToLower(host), ".")
	if len(labels) < 2 || !hasLetter(labels[len(labels)-1]) {
		return ""
	}
	return strings.Join(labels[len(labels)-2:], ".")
}

func hasLetter(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }
