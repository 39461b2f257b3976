// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package testwait

import (
	"testing"
	"time"
)

// Timeout is the default deadline. It is generous because it only ends a test that has already failed.
const Timeout = time.Minute

// The pause between two checks grows with the time waited: a short wait ends promptly, and a long one leaves the CPU to the
// code under test.
const minPause, maxPause = time.Millisecond, 50 * time.Millisecond

// Until waits until cond returns true, and fails the test after Timeout. The failure message names what was awaited.
func Until(t testing.TB, what string, cond func() bool) {
	t.Helper()
	Within(t, Timeout, what, cond)
}

// Within is Until with a deadline of its own.
func Within(t testing.TB, timeout time.Duration, what string, cond func() bool) {
	t.Helper()
	if !Poll(timeout, cond) {
		t.Fatalf("timed out after %s waiting for: %s", timeout, what)
	}
}

// Poll reports whether cond returned true within the timeout. It serves callers that write their own failure message.
// It checks cond at once, and for the last time when the timeout has passed.
func Poll(timeout time.Duration, cond func() bool) bool {
	for start := time.Now(); ; {
		waited := time.Since(start) // This is read first, so that a stall during a check does not cost the last one.
		if cond() {
			return true
		}
		if waited >= timeout {
			return false
		}
		time.Sleep(min(max(waited/16, minPause), maxPause, timeout-time.Since(start)))
	}
}
