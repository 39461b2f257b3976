// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package testwait

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// recorder keeps the failure that would have ended a test.
type recorder struct {
	testing.TB
	failure string
}

func (r *recorder) Fatalf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }

func TestUntil(t *testing.T) {
	for _, c := range []struct {
		trueAfter, returnsBy time.Duration
		failure              string
	}{
		{0, 0, ""},
		{3 * minPause, 3 * minPause, ""},
		{10 * time.Second, 10*time.Second + maxPause, ""},
		{Timeout, Timeout, ""},
		{Timeout + 1, Timeout, "timed out after 1m0s waiting for: the moment"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, start := &recorder{TB: t}, time.Now()
			Until(r, "the moment", func() bool { return time.Since(start) >= c.trueAfter })
			if took := time.Since(start); r.failure != c.failure || took < min(c.trueAfter, Timeout) || took > c.returnsBy {
				t.Errorf("a condition that holds after %s: returned after %s with failure %q", c.trueAfter, took, r.failure)
			}
		})
	}
}

func TestPollChecksAgainAfterAStall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		checks := 0
		if !Poll(time.Second, func() bool { time.Sleep(time.Hour); checks++; return checks == 2 }) {
			t.Error("the condition was not checked after the deadline")
		}
	})
}
