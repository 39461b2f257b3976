// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func realistic(t *testing.T, bmcs int, seed int64) *Fleet {
	t.Helper()
	profile, err := ProfileNamed("realistic")
	require.NoError(t, err)
	return fleet(t, func(c *Config) { c.BMCs, c.Seed, c.Profile = bmcs, seed, profile })
}

func TestTimesKeepTheirMedianAndRange(t *testing.T) {
	f := realistic(t, 5000, 1)
	p := f.cfg.Profile
	slowest := map[int]bool{}
	for _, span := range []Span{p.IPMI, p.Redfish, p.PowerShows, p.Shutdown, p.Boot, p.Overwrite} {
		var times []time.Duration
		for i := range f.Len() {
			times = append(times, f.BMC(i).Takes(span))
		}
		slowest[slices.Index(times, slices.Max(times))] = true
		slices.Sort(times)

		require.InEpsilon(t, span.Median, times[len(times)/2], 0.04)
		require.GreaterOrEqual(t, times[0], span.Least)
		require.LessOrEqual(t, times[len(times)-1], span.Most)
		require.Greater(t, times[len(times)-1]-times[0], (span.Most-span.Least)*3/4)
	}
	require.Len(t, slowest, 6)

	own := f.BMC(0).Takes(p.Boot)
	require.Equal(t, own, realistic(t, 1, 1).BMC(0).Takes(p.Boot))
	require.NotEqual(t, own, realistic(t, 1, 2).BMC(0).Takes(p.Boot))
	f.cfg.Hurry = 10
	require.Equal(t, own/10, f.BMC(0).Takes(p.Boot))
}

// realisticConsole is logged in to a BMC that answers at once, because a console takes no late replies.
func realisticConsole(t *testing.T) *console {
	t.Helper()
	f := realistic(t, 1, 1)
	require.Equal(t, f.BMC(0).Takes(f.cfg.Profile.IPMI), f.BMC(0).delay())
	f.BMC(0).SetLatency(0)
	return newConsole(t, f, 0, 17).login().admin()
}

func (c *console) showsOn() bool {
	_, data := c.run(0, 1)
	return data[0]&1 == 1
}

func TestPowerShowsLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := realisticConsole(t)
		b := c.f.BMC(0)
		for _, control := range []byte{1, 0} {
			on := control == 1
			c.want(0, 0, 2, control)
			require.Equal(t, on, b.Power())
			time.Sleep(5 * time.Second)
			require.Equal(t, !on, c.showsOn())
			time.Sleep(b.Takes(c.f.cfg.Profile.PowerShows) - 5*time.Second)
			require.Equal(t, on, c.showsOn())
		}
	})
}

func TestAShutdownEndsOnlyTheSystemThatWasAsked(t *testing.T) {
	for name, x := range map[string]struct {
		controls []byte
		stillOn  bool
	}{
		"asked again": {[]byte{5}, false},
		"reset":       {[]byte{3}, true},
		"off and on":  {[]byte{0, 1}, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := realisticConsole(t)
			b := c.f.BMC(0)
			b.SetPower(true)
			c.want(0, 0, 2, 5)
			time.Sleep(20 * time.Second)
			require.True(t, b.Power(), name)

			for _, control := range x.controls {
				c.want(0, 0, 2, control)
			}
			time.Sleep(b.Takes(c.f.cfg.Profile.Shutdown) - 19*time.Second)
			require.Equal(t, x.stillOn, b.Power(), name)
		})
	}
}

func TestARestartSilencesTheBMC(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := realisticConsole(t)
		b := c.f.BMC(0)
		c.want(0, 6, 2)
		require.Zero(t, b.Sessions())
		time.Sleep(50 * time.Second)
		require.True(t, b.isAway())
		require.True(t, b.Condition().Dead)
		time.Sleep(7 * time.Minute)
		require.False(t, b.Condition().Dead)
	})
}

func TestSomeRestartedBMCsFirstReportOff(t *testing.T) {
	for name, restart := range map[string]func(*BMC){
		"by command": func(b *BMC) {
			b.RestartController()
			time.Sleep(b.Takes(b.f.cfg.Profile.BMCRestart))
		},
		"by hand": func(b *BMC) {
			b.SetDead(true)
			b.SetDead(false)
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, wrong := realistic(t, 400, 1), 0
			for i := range f.Len() {
				b := f.BMC(i)
				b.SetPower(true)
				restart(b)
				time.Sleep(24 * time.Second)
				if !b.Condition().ShowsOn {
					wrong++
				}
				time.Sleep(time.Second)
				require.True(t, b.Condition().ShowsOn, name)
			}
			require.InDelta(t, 100, wrong, 25, name)
		})
	}
}
