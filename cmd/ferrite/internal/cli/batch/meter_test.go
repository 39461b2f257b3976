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
	assert.Equal(t, 2*time.Hour, c.left(20*time.Second))
}
