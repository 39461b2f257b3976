// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"testing"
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

func TestTheUsualRateIsBackWhenItHasHeldForTwoSeconds(t *testing.T) {
	const usual = 100
	recovering := looks(0, 1, 2, 52, 102, 152, 202, 252)
	assert.Equal(t, 6*lookEvery, recovering.backAt(usual).Sub(time.Time{}))
	stalled := looks(0, 1, 2, 3, 4, 5, 6, 7)
	assert.Equal(t, 7*lookEvery, stalled.backAt(usual).Sub(time.Time{}), "the bound of the wait")
}
