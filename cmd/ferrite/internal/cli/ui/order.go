// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"slices"

	"ferrite/internal/text/hostrange"
)

// ByName returns a copy of items in the order of a table for people: n2 before n10.
func ByName[T any](items []T, name func(T) string) []T {
	return slices.SortedStableFunc(slices.Values(items), func(a, b T) int { return hostrange.Compare(name(a), name(b)) })
}
