// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redact

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// plainWord matches a secret that its mask can give away, because a reader fills the gap in "the ******or".
	plainWord = regexp.MustCompile(`^[A-Za-z]{1,15}$`)

	// quoted matches what a sentence cites: a value in double or single quotes, or the password of an address.
	quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'[^'\s]+'|:[^:@/\s]+@`)
)

// HoldsWord reports whether a text contains a known secret that is a plain word.
func (r *Redactor) HoldsWord(text string) bool {
	return slices.ContainsFunc(r.plain, func(word string) bool { return strings.Contains(text, word) })
}

// OwnText is like Text, for a sentence that Ferrite has written. A secret that is a plain word stays where it is a part of the wording
// or of a name. A quoted value that contains it is masked whole.
// What others have said must be free of it, or have passed Answer.
func (r *Redactor) OwnText(text string) string {
	others := Redactor{forms: slices.DeleteFunc(slices.Clone(r.forms), func(f string) bool { return slices.Contains(r.plain, f) })}

	return quoted.ReplaceAllStringFunc(others.Text(text), func(value string) string {
		isCommand := strings.HasPrefix(value, `"ferrite `)
		if isCommand || !r.HoldsWord(value) {
			return value
		}
		return value[:1] + Mask + value[len(value)-1:]
	})
}

// Answer prepares what another program has said for OwnText. It may repeat a secret, and a gap would show a plain word as well.
func (r *Redactor) Answer(text string) string {
	if r.HoldsWord(text) {
		return "(the text is left out, because it contains a secret)"
	}
	return text
}
