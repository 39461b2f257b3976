// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fwversion

import (
	"cmp"
	"strings"
)

// Order is the result of a comparison. The first three have the values of cmp.Compare.
type Order int

// The results of Compare.
const (
	Less Order = iota - 1
	Equal
	Greater
	Incomparable // the two are written in different ways, so they may even be the same firmware
)

// Compare compares the version that a component reports with one that a user has written. The name before a dotted number and the
// words after it count only if the user has written them: "U30 v2.54 (04/2022)" equals 2.54, and cannot be compared with "U32 v2.54".
func Compare(reported, written string) Order {
	reported, written = strings.TrimSpace(reported), strings.TrimSpace(written)
	switch {
	case reported != "" && strings.EqualFold(reported, written):
		return Equal
	case !IsVersion(reported) || !IsVersion(written):
		return Incomparable
	}
	a, b := parse(reported), parse(written)
	switch {
	case a.number == "" && b.number == "":
		return compareNames(reported, written)
	case a.number == "" || b.number == "", (b.name != "" || a.needsName) && !strings.EqualFold(a.name, b.name):
		return Incomparable
	}
	if order := compareNumbers(a.number, b.number); order != Equal || b.rest == "" {
		return order
	}
	return compareNames(a.rest, b.rest)
}

// IsVersion reports whether a text can be a version. Placeholders like "nil" and "N/A" have no digit.
func IsVersion(text string) bool { return strings.ContainsAny(text, digits) }

const digits = "0123456789"

// version is a text around its number: "U30", "2.54" and "(04/2022)". Without a number, all three are empty.
type version struct {
	name, number, rest string
	needsName          bool // the name ends in digits and a dot, so where the number begins is a guess
}

// parse finds the first dotted number, or else a first word that is a whole number.
func parse(text string) version {
	start, dotted := dottedNumber(text)
	if !dotted && lower(text[0]) == 'v' {
		start = 1
	}
	end := len(text)
	if i := strings.IndexAny(text[start:], " (,"); i >= 0 {
		end = start + i
	}
	if !dotted && !isWhole(text[start:end]) {
		return version{}
	}
	if dot := start + strings.IndexByte(text[start:], '.'); dotted && endsWord(text[:start], dot-start) {
		return version{name: text[:dot], number: text[dot+1 : end], rest: strings.TrimSpace(text[end:]), needsName: true}
	}
	name := text[:start]
	if last := len(name) - 1; last >= 0 && lower(name[last]) == 'v' {
		name = name[:last]
	}
	return version{name: strings.TrimRight(name, " -_"), number: text[start:end], rest: strings.TrimSpace(text[end:])}
}

// endsWord reports whether some digits after a text belong to its last word, as in the names C240M5 and S2600. A "v", and letters
// alone before one or two digits, only mark a version: v2.54, P2.10.
func endsWord(before string, count int) bool {
	start := len(before)
	for start > 0 && (isLetter(before[start-1]) || isDigit(before[start-1])) {
		start--
	}
	word := before[start:]
	if word == "" || lower(word[len(word)-1]) == 'v' {
		return false
	}
	return count > 2 || strings.ContainsAny(word, digits)
}

func dottedNumber(text string) (start int, found bool) {
	for i := 0; i+1 < len(text); i++ {
		switch {
		case isDigit(text[i]):
		case text[i] == '.' && i > start && isDigit(text[i+1]):
			return start, true
		default:
			start = i + 1
		}
	}
	return 0, false
}

// compareNumbers compares part by part. A part that is missing counts as 0.
func compareNumbers(a, b string) Order {
	dotsA, dotsB := strings.Count(a, "."), strings.Count(b, ".")
	if hasBuild := isBuild(a) || isBuild(b); hasBuild && dotsA+dotsB > 0 {
		return Incomparable
	}
	mayBeHex := min(dotsA, dotsB) >= 3 // a GPU's 96.00.9F.00.01
	for part := 0; a != "" || b != ""; part++ {
		if part == 2 && isSplit(a, b) {
			return Order(cmp.Or(strings.Compare(a[:2], b[:2]), strings.Compare(a[3:], b[2:])))
		} else if part == 2 && isSplit(b, a) {
			return Order(cmp.Or(strings.Compare(a[:2], b[:2]), strings.Compare(a[2:], b[3:])))
		}
		var x, y string
		x, a = nextPart(a)
		y, b = nextPart(b)
		if order := compareParts(x, y, mayBeHex); order != Equal {
			return order
		}
	}
	return Equal
}

// isBuild reports whether a number is a date or a count of builds, like 1401, which has no place among dotted numbers.
func isBuild(number string) bool { return len(number) >= 4 && isWhole(number) }

// isSplit reports whether two numbers end like 24.40.10.00 and 24.40.1000. Dell writes the versions of NVIDIA's adapters in the first way.
func isSplit(split, whole string) bool {
	if len(split) != len("10.00") || len(whole) != len("1000") || split[2] != '.' {
		return false
	}
	return isWhole(split[:2]) && isWhole(split[3:]) && isWhole(whole)
}

func nextPart(number string) (part, rest string) {
	if i := strings.IndexAny(number, ".-_+"); i >= 0 {
		return cmp.Or(number[:i], "0"), number[i+1:]
	}
	return cmp.Or(number, "0"), ""
}

// compareParts orders 4 before 4a and 4a before 10. Other letters, as in rc1, have an order only among parts of the same form.
func compareParts(x, y string, mayBeHex bool) Order {
	if mayBeHex && len(x) == len(y) && isHex(x+y) {
		return compareLetters(x, y)
	}
	lettersX, lettersY := strings.TrimLeft(x, digits), strings.TrimLeft(y, digits)
	numberX, numberY := x[:len(x)-len(lettersX)], y[:len(y)-len(lettersY)]
	if numberX == "" || numberY == "" {
		return compareNames(x, y)
	}
	if order := compareWhole(numberX, numberY); order != Equal {
		return order
	}
	if len(lettersX) <= 1 && len(lettersY) <= 1 {
		return compareLetters(lettersX, lettersY)
	}
	return compareNames(lettersX, lettersY)
}

// compareNames orders texts of the same form, like U8E122J and U8E124A, by their first difference. Dates with slashes have no one order.
func compareNames(a, b string) (order Order) {
	isDate := strings.Contains(a, "/")
	for a != "" || b != "" {
		var x, y string
		x, a = nextRun(a)
		y, b = nextRun(b)
		switch {
		case isWhole(x) && isWhole(y):
			order = cmp.Or(order, compareWhole(x, y))
		case len(x) != len(y) || isWhole(x) != isWhole(y):
			return Incomparable
		default:
			order = cmp.Or(order, compareLetters(x, y))
		}
	}
	if isDate && order != Equal {
		return Incomparable
	}
	return order
}

// nextRun returns the next digits, or the next letters.
func nextRun(s string) (run, rest string) {
	for s != "" && !isDigit(s[0]) && !isLetter(s[0]) {
		s = s[1:]
	}
	inRun, end := isLetter, 0
	if s != "" && isDigit(s[0]) {
		inRun = isDigit
	}
	for end < len(s) && inRun(s[end]) {
		end++
	}
	return s[:end], s[end:]
}

func compareWhole(x, y string) Order {
	x, y = strings.TrimLeft(x, "0"), strings.TrimLeft(y, "0")
	return Order(cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(x, y)))
}

func compareLetters(x, y string) Order {
	for i := range min(len(x), len(y)) {
		if c := cmp.Compare(lower(x[i]), lower(y[i])); c != 0 {
			return Order(c)
		}
	}
	return Order(cmp.Compare(len(x), len(y)))
}

func isWhole(s string) bool { return s != "" && strings.TrimLeft(s, digits) == "" }
func isHex(s string) bool   { return strings.TrimLeft(s, digits+"abcdefABCDEF") == "" }
func isDigit(c byte) bool   { return c >= '0' && c <= '9' }
func isLetter(c byte) bool  { return lower(c) >= 'a' && lower(c) <= 'z' }
func lower(c byte) byte     { return c | 0x20 }
