// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fwversion

import (
	"cmp"
	"strings"
)

// Compare orders two versions by their runs of digits and of letters. Numbers compare by value and are above letters, which compare without
// case. A version that ends first is older, unless the other has only zeros left.
func Compare(a, b string) int {
	for a != "" || b != "" {
		var x, y string
		x, a = nextRun(a)
		y, b = nextRun(b)
		if c := compareRuns(x, y); c != 0 {
			return c
		}
	}
	return 0
}

// CompareTo orders a reported version against one that a user has written. If that is a plain number like 2.60, only the first dotted
// number of the reported one counts, without the name before it and the date after it.
func CompareTo(reported, written string) int {
	if written = withoutV(written); written == "" || !isDigit(written[0]) {
		return Compare(reported, written)
	}
	return Compare(number(reported), number(written))
}

func number(version string) string {
	start := 0
	for i := 0; i+1 < len(version); i++ {
		switch {
		case isDigit(version[i]):
		case version[i] == '.' && i > start && isDigit(version[i+1]):
			dotted, _, _ := strings.Cut(version[start:], " ")
			return dotted
		default:
			start = i + 1
		}
	}
	return withoutV(version)
}

func withoutV(version string) string {
	if len(version) > 1 && lower(version[0]) == 'v' && isDigit(version[1]) {
		return version[1:]
	}
	return version
}

func nextRun(s string) (run, rest string) {
	for s != "" && !isDigit(s[0]) && !isLetter(s[0]) {
		s = s[1:]
	}
	end := 0
	for end < len(s) && (isDigit(s[0]) && isDigit(s[end]) || isLetter(s[0]) && isLetter(s[end])) {
		end++
	}
	return s[:end], s[end:]
}

func compareRuns(x, y string) int {
	switch xWord, yWord := x != "" && isLetter(x[0]), y != "" && isLetter(y[0]); {
	case !xWord && !yWord:
		x, y = strings.TrimLeft(x, "0"), strings.TrimLeft(y, "0")
		return cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(x, y))
	case !xWord && x != "":
		return 1
	case !yWord && y != "":
		return -1
	}
	for i := range min(len(x), len(y)) {
		if c := cmp.Compare(lower(x[i]), lower(y[i])); c != 0 {
			return c
		}
	}
	return cmp.Compare(len(x), len(y))
}

func isDigit(c byte) bool  { return c >= '0' && c <= '9' }
func isLetter(c byte) bool { return lower(c) >= 'a' && lower(c) <= 'z' }
func lower(c byte) byte    { return c | 0x20 }
