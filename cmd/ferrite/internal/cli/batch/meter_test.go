// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package batch

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
)

func TestALongCommandInAPipeSaysHowLongItTakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		c := &cobra.Command{}
		c.SetErr(&log)
		meter := NewMeter(c, "provide", 1000, nil, "table")
		for range 100 {
			meter.begin()
		}
		time.Sleep(90*time.Second + time.Millisecond)
		meter.end(errors.New("no"))
		meter.begin()
		for range 49 {
			meter.end(nil)
			meter.begin()
		}
		time.Sleep(45 * time.Second)
		meter.Finish()

		assert.Regexp(t, `^\S+  provide: 0 of 1000 done, 100 under way
provide will take about 14 min more with 100 nodes at once; --fanout changes that
\S+  provide: 50 of 1000 done \(1 failed\), 100 under way, about 18 min left
$`, log.String())
	})
}

func TestTheEstimateHasThePausesBetweenWaves(t *testing.T) {
	c := counts{total: 30, done: 10, waveSize: 10, interval: time.Hour}
	assert.Equal(t, 2*time.Hour, c.left(20*time.Second, moment{}))
}

func TestTheEstimateFollowsAWindowThatGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		c := &cobra.Command{}
		c.SetErr(&log)
		meter := NewMeter(c, "provide", 50_000, nil, "table")
		done := 0
		for _, window := range []int{250, 500, 1000, 1000, 1000, 1000} { // each node takes five minutes
			for range 50 {
				done += window / 50
				meter.change(func(c *counts) { c.done, c.underWay = done, window })
				time.Sleep(6*time.Second + time.Millisecond)
			}
		}
		meter.Finish()

		assert.Regexp(t, `will take about [45] h more with 1000 nodes`, log.String(), "the rest takes 4.1 h")
		assert.Contains(t, log.String(), "1950 of 50000 done, 1000 under way, about 4 h left")
		assert.LessOrEqual(t, strings.Count(log.String(), "will take"), 3)
	})
}
