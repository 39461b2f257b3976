// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestAStepOfTheClockEndsNoShutdown(t *testing.T) { // S17
	sent := time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)
	n := &Node{MayGoOffTill: sent.Add(10 * time.Minute)}
	f := Facts{Now: sent.Add(time.Hour + 9*time.Minute)}
	assert.False(t, f.MayGoOff(n))

	f.Skipped = func(time.Time) time.Duration { return time.Hour }
	assert.True(t, f.MayGoOff(n))
	f.Now = f.Now.Add(time.Minute)
	assert.False(t, f.MayGoOff(n))
}
