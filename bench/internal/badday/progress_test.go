// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// looks returns the progress with these counts, from the zero time on.
func looks(finished ...int) (p progress) {
	for i, n := range finished {
		p = append(p, mark{at: time.Time{}.Add(time.Duration(i) * lookEvery), finished: n})
	}
	return p
}

func TestTheRateLeavesOutTheLatencyButNotAStall(t *testing.T) {
	assert.InDelta(t, 20, looks(0, 0, 0, 10, 20, 30).rate(), 0.01)
	assert.InDelta(t, 10, looks(0, 10, 20, 30, 30, 30).rate(), 0.01)
	assert.Zero(t, looks(5, 5, 5).rate())
	assert.Zero(t, looks().rate())
}

// atRates returns a progress that has each rate for ten seconds.
func atRates(rates ...int) progress {
	finished := []int{0}
	for _, rate := range rates {
		for range 20 {
			finished = append(finished, finished[len(finished)-1]+rate/2)
		}
	}
	return looks(finished...)
}

func TestTheUsualRateIsBackOnlyWhenItLasts(t *testing.T) {
	const usual = 100
	assert.Equal(t, 14*time.Second, atRates(0, 0, 100, 100, 100).backAt(usual).Sub(time.Time{}))

	spurts := atRates(120, 30, 30, 30, 120)
	assert.Equal(t, 50*time.Second, spurts.backAt(usual).Sub(time.Time{}), "the bound of the wait")
	rate, _ := spurts.lastingRate()
	assert.InDelta(t, 60, rate, 0.01)
}

func TestTheLastingRateLeavesOutStragglersButNotAStall(t *testing.T) {
	for machines, want := range map[int]float64{0: 0, 1020: 100, 5000: 51} {
		rate, _ := atRates(100, 2).withoutStragglers(machines).lastingRate()
		assert.InDelta(t, want, rate, 0.01)
	}
}

func TestMemoryIsReadOnceItIsLevel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		seconds := func() int64 { return int64(time.Since(began).Seconds()) }
		falling := func() int64 { return min(370, max(260, 430-2*seconds())) }
		assert.EqualValues(t, 260, levelMemory(t.Context(), time.Minute, falling))
		assert.EqualValues(t, 140, seconds())

		began = time.Now()
		assert.EqualValues(t, 300, levelMemory(t.Context(), time.Minute, seconds), "the bound of the wait")
	})
}
