// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package prose

import (
	"strings"
	"unicode"
)

// Printable replaces control characters and invisible ones by blanks.
func Printable(text string) string {
	return strings.Map(func(c rune) rune {
		if unicode.IsPrint(c) {
			return c
		}
		return ' '
	}, text)
}
