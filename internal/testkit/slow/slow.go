// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package slow

import (
	"os"
	"testing"
)

// Test skips the test under go test -short. The reason says what the test needs or waits for.
func Test(t testing.TB, reason string) {
	t.Helper()
	if testing.Short() {
		t.Skip("make race runs this test: " + reason)
	}
}

// Costly skips the test under go test -short, unless COSTLY_TESTS is set. It is for a test that needs only Go, but more
// than about a fifth of a CPU second.
func Costly(t testing.TB) {
	t.Helper()
	if testing.Short() && os.Getenv("COSTLY_TESTS") == "" {
		t.Skip("make test-costly runs this test")
	}
}

// Size returns full, or small under the race detector, which makes a test several times slower. The small size must still take the test
// through all of its concurrent code, and the checks stay the same.
func Size[T any](full, small T) T {
	if UnderDetector {
		return small
	}
	return full
}

// Sample returns all cases, or the first and every nth after it under the race detector.
func Sample[T any](cases []T, n int) []T {
	var taken []T
	for i := 0; i < len(cases); i += Size(1, n) {
		taken = append(taken, cases[i])
	}
	return taken
}
