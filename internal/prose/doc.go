// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package prose formats parts of user-facing sentences.
package prose

import (
	"fmt"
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
func And(names []string) string {
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}
