// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/testwait"
)

func TestReadingsConnectSlowlyWhileTheCoresAreCrowded(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var crowded atomic.Bool
		crowded.Store(true)
		b := newBudget(200)
		b.crowd = &crowd{present: crowded.Load}
		assert.False(t, b.try())

		var connected atomic.Int64
		var readings sync.WaitGroup
		defer readings.Wait()
		for range 3000 {
			readings.Go(func() {
				if assert.NoError(t, b.wait(t.Context())) {
					connected.Add(1)
				}
			})
		}

		time.Sleep(2 * time.Second)
		assert.InDelta(t, 100, connected.Swap(0), 2, "the readings slow down, but go on")
		assert.False(t, b.isShort(), "a higher rate would not help")

		crowded.Store(false)
		time.Sleep(2 * time.Second)
		assert.InDelta(t, 600, connected.Load(), 5, "the rate and its burst")
		assert.True(t, b.isShort())
	})
}

func TestAnEngineNoticesGoroutinesThatWaitForACore(t *testing.T) {
	e := New(Defaults())
	defer func() { assert.NoError(t, e.Close(t.Context())) }()

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for range 2 * crowdPerCore * runtime.GOMAXPROCS(0) {
		go func() {
			for ctx.Err() == nil {
				runtime.Gosched()
			}
		}()
	}
	testwait.Until(t, "a reading to be held back", e.connects.crowd.isPresent)

	stop()
	testwait.Until(t, "a reading to pass", e.connects.try)
}
