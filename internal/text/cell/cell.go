// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cell

import "strings"

// JSONSuffix ends a heading like properties.cpus:json.
const JSONSuffix = ":json"

// Heading returns a heading without JSONSuffix in any case, and whether it had one.
func Heading(text string) (name string, holdsJSON bool) {
	if at := len(text) - len(JSONSuffix); at >= 0 && strings.EqualFold(text[at:], JSONSuffix) {
		return text[:at], true
	}
	return text, false
}

// FormulaSigns begin a formula. East Asian versions of Excel also take the wide forms.
const FormulaSigns = "=+-@＝＋－＠"

// likeFormula looks past apostrophes, so that a text which begins with '= comes back as well.
func likeFormula(text string) bool {
	return strings.IndexAny(strings.TrimLeft(text, "'"), FormulaSigns) == 0
}

// Protect puts an apostrophe before a text that begins like a formula.
func Protect(text string) string {
	if likeFormula(text) {
		return "'" + text
	}
	return text
}

// Unprotect is the inverse of Protect.
func Unprotect(text string) string {
	if rest, marked := strings.CutPrefix(text, "'"); marked && likeFormula(rest) {
		return rest
	}
	return text
}
