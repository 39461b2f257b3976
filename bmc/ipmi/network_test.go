// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"testing"
	"testing/synctest"

	"ferrite/internal/testkit/memnet"
)

// onFakeClock runs a test in a synctest bubble. The clock of a bubble stands still while a goroutine waits on a real socket, so the
// engines and simulators that the test starts with started and fleet exchange their datagrams in memory.
func onFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		memnet.Use(t)
		test(t)
	})
}
