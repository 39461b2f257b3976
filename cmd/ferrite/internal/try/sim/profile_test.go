// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
)

func TestFlagsReplaceTheProfilesTimes(t *testing.T) {
	c := New()
	require.NoError(t, c.ParseFlags([]string{"--latency", "0", "--agent-step", "0"}))
	cfg, ramdisk := sim.Defaults(), agents.Defaults()
	require.NoError(t, (&simProfile{"realistic", 10}).apply(c.Flags(), &cfg, &ramdisk))

	require.Zero(t, cfg.Profile.Redfish)
	require.Zero(t, cfg.Profile.ImageWrite)
	require.Equal(t, 4*time.Minute, cfg.Profile.Boot.Median)
	require.Equal(t, []float64{10, 10}, []float64{cfg.Hurry, ramdisk.Speed})
}

func TestAWrongProfileIsNamed(t *testing.T) {
	for want, p := range map[string]simProfile{
		`profile is "real": wanted realistic`: {"real", 1},
		"hurry is 0: wanted a factor":         {"realistic", 0},
	} {
		require.ErrorContains(t, p.apply(New().Flags(), &sim.Config{}, &agents.Config{}), want)
	}
}
