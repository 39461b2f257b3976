// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package prose

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// Visible writes the characters that a terminal would obey or hide as escapes like \x1b, so that a message shows what its input holds.
func Visible(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if strconv.IsPrint(r) && (r != utf8.RuneError || size > 1) {
			b.WriteString(text[:size])
		} else {
			b.WriteString(strings.Trim(strconv.Quote(text[:size]), `"`))
		}
		text = text[size:]
	}
	return b.String()
}
