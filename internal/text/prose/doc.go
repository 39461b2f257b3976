// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package prose formats parts of user-facing sentences.
package prose

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// Count returns a number with its noun: "1 node" or "2 nodes".
func Count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}

// And lists names: "a, b and c".
func And(names []string) string { return join(names, " and ") }

// Or lists alternatives: "a, b or c".
func Or(names []string) string { return join(names, " or ") }

// Quoted puts each of the values in quotes, for And and Or. Values that may hold blanks, or come from users, need them.
func Quoted[S ~string](values []S) []string {
	quoted := make([]string, len(values))
	for i, v := range values {
		quoted[i] = strconv.Quote(string(v))
	}
	return quoted
}

// OneOf lists the allowed values in quotes: `"a", "b" or "c"`.
func OneOf[S ~string](values []S) string { return cmp.Or(Or(Quoted(values)), "none") }

func join(names []string, last string) string {
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + last + names[n-1]
	}
	return strings.Join(names, "")
}
