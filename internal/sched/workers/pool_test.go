// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package workers

import (
	"sync"
	"testing"
	"testing/synctest"

	"ferrite/internal/testkit/testwait"
)

func TestWorkNeverWaitsForAWorkerAndIdleOnesEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d Pool
		defer d.Close()
		for range 2 { // the second burst meets the workers of the first
			const burst = 3 * maxIdleWorkers
			var started, ended sync.WaitGroup
			started.Add(burst)
			ended.Add(burst)
			for range burst {
				d.Schedule(func() { started.Done(); started.Wait(); ended.Done() })
			}
			ended.Wait()
		}
		testwait.Until(t, "the dismissal of idle workers", func() bool {
			d.mu.Lock()
			defer d.mu.Unlock()
			return len(d.idle) == 0 && !d.dismissing
		})
	})
}
