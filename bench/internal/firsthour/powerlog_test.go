// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAFleetIsOffWhenItsLastMachineGoesOffForTheLastTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPowerLog(1)
		switchLater := func(machine int, on bool) {
			time.Sleep(time.Second)
			p.note(machine, on)
		}
		switchLater(0, false)
		switchLater(0, true)

		p.begin()
		switchLater(0, false)
		switchLater(1, true)
		switchLater(0, true)
		switchLater(1, false)
		require.Equal(t, PowerCounts{StillOn: 1, LateStarts: 1, StartedAgain: 1}, p.counts())
		require.Zero(t, p.offFor())

		switchLater(0, false)
		time.Sleep(time.Minute)
		require.Equal(t, 5*time.Second, p.counts().AllOff)
		require.Equal(t, time.Minute, p.offFor())
	})
}
