// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bubble

import (
	"sync"
	"testing"
	"time"
)

// With synctest.Test instead, this crashes the race detector.
func TestTimersFireAtOnceInManyGoroutines(t *testing.T) {
	Test(t, func(t *testing.T) {
		began := time.Now()
		var all sync.WaitGroup
		for range 8 {
			all.Go(func() {
				for range 5_000 {
					<-time.After(0)
				}
				time.Sleep(time.Hour)
			})
		}
		all.Wait()
		if took := time.Since(began); took != time.Hour {
			t.Errorf("the fake clock has advanced by %s, wanted an hour", took)
		}
	})
}
