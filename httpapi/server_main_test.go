// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"
	"go.uber.org/goleak"
)

// onFakeClock runs a test in a synctest bubble. The test may use a world's listener in memory, but not world.real.
func onFakeClock(t *testing.T, test func(*testing.T)) {
	t.Helper()
	new(fasthttp.ResponseHeader).Header() // This starts fasthttp's permanent goroutine for the Date header outside the bubble.
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // This lets fasthttp's cleaner see that its server has ended.
		test(t)
	})
}

// TestMain checks that every server has ended with all of its goroutines.
func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, // fasthttp's cleaner sleeps up to 10 s before it sees that its server has ended
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1")) // one per process, permanent
}
