// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package replica

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// fakeLog has a leader, except since the time in lost.
type fakeLog struct {
	lost  atomic.Pointer[time.Time]
	calls atomic.Int64
}

func (l *fakeLog) ReadIndex(ctx context.Context) (node.Rev, error) {
	l.calls.Add(1)
	if l.lost.Load() != nil {
		<-ctx.Done()
	}
	return 1, ctx.Err()
}

func (l *fakeLog) LeaderContact() time.Time {
	if since := l.lost.Load(); since != nil {
		return *since
	}
	return time.Now()
}

// withoutLeader runs a test on a fake clock, from the moment at which the leader is lost. The bubble fails if a probe outlives Life.
func withoutLeader(t *testing.T, test func(*testing.T, *Checker, *fakeLog)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		log := &fakeLog{}
		log.lost.Store(new(time.Now()))
		test(t, &Checker{Log: log, Wait: 2 * time.Second, StaleAfter: 10 * time.Second, Life: t.Context(), Logger: slog.New(slog.DiscardHandler)}, log)
	})
}

func TestOnlyReadsAreServedStale(t *testing.T) { // R2, R4
	withoutLeader(t, func(t *testing.T, c *Checker, _ *fakeLog) {
		_, err := c.Confirm("", true, false)
		require.ErrorContains(t, err, "The answer cannot be confirmed now")

		time.Sleep(c.StaleAfter)
		began := time.Now()
		stale, err := c.Confirm("", true, false)
		require.NoError(t, err)
		assert.Equal(t, "12", stale)
		assert.Zero(t, time.Since(began), "the probes have shown that waiting is useless")

		stale, err = c.Confirm("", false, true)
		require.ErrorContains(t, err, "Nothing can be changed now")
		assert.Empty(t, stale)
	})
}

func TestAReadThatAcceptsStaleDataWaitsOnlyForALeader(t *testing.T) {
	withoutLeader(t, func(t *testing.T, c *Checker, _ *fakeLog) {
		began := time.Now()
		stale, err := c.Confirm("", true, true)
		require.NoError(t, err)
		assert.Equal(t, "1", stale)
		assert.Equal(t, leaderLost, time.Since(began))
	})
}

func TestProbesEndWhenTheLeaderReturns(t *testing.T) {
	withoutLeader(t, func(t *testing.T, c *Checker, log *fakeLog) {
		_, err := c.Confirm("", false, false)
		require.Error(t, err)
		time.Sleep(time.Minute)
		log.lost.Store(nil)
		time.Sleep(2 * c.Wait)

		calls := log.calls.Load()
		time.Sleep(time.Minute)
		stale, err := c.Confirm("", true, true)
		require.NoError(t, err)
		assert.Empty(t, stale)
		assert.Equal(t, calls+1, log.calls.Load())
	})
}
