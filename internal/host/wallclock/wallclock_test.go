// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wallclock

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestStepsAreLeftOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		before := Now()
		time.Sleep(time.Minute)
		Shift(time.Hour)
		after := Now()
		time.Sleep(time.Second)
		assert.Equal(t, time.Hour+time.Minute, after.Sub(before))
		assert.Equal(t, time.Minute+time.Second, Since(before))
		assert.Equal(t, time.Second, Since(after))
		assert.Equal(t, time.Second, Since(after.Add(-time.Minute)), "a time from another clock, within the gap")

		Shift(-20 * time.Minute)
		assert.Equal(t, time.Minute, Since(before), "a step back shortens the gap")
		Shift(-40 * time.Minute)
		again := Now()
		time.Sleep(2 * time.Hour)
		assert.Equal(t, 2*time.Hour, Since(again))
	})
}
