// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package slow marks the tests that "make test" leaves to "make test-all": those that need a program other than Go, root,
// or seconds of real time.
package slow

import "testing"

// Test skips the test under go test -short. The reason says what the test needs or waits for.
func Test(t testing.TB, reason string) {
	t.Helper()
	if testing.Short() {
		t.Skip("make test-all runs this test: " + reason)
	}
}
