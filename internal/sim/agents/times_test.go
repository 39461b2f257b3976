// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
)

func TestARealisticMachineBootsAndErasesSlowly(t *testing.T) {
	profile, err := sim.ProfileNamed("realistic")
	require.NoError(t, err)
	for _, x := range []struct {
		step   string
		secure bool
		erase  time.Duration
		want   sim.Span
	}{
		{"erase_devices_metadata", true, 9 * time.Hour, profile.QuickErase},
		{"erase_devices", true, 0, profile.SecureErase},
		{"erase_devices", false, 0, profile.Overwrite},
		{"erase_devices", true, 9 * time.Hour, sim.Span{Least: 9 * time.Hour, Median: 9 * time.Hour, Most: 9 * time.Hour}},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newMemoryRig(t, 1, func(c *Config) { c.Speed, c.Erase = 1, x.erase })
			r.profile = profile
			bmc := r.fleet.BMC(0)
			bmc.SetPower(true)
			time.Sleep(bmc.Takes(profile.Boot) - time.Second)
			require.Equal(t, Firmware, r.Look(0).State)

			params := deployStep(x.step, nil)
			params["node"] = map[string]any{"driver_internal_info": map[string]any{"agent_enable_ata_secure_erase": x.secure}}
			_, err := r.on(0).Tell(t.Context(), "clean.execute_clean_step", params, nil)
			require.NoError(t, err)
			time.Sleep(10 * time.Hour)

			step := r.Look(0).Commands[0]
			require.Equal(t, succeeded, step.Status)
			require.Equal(t, bmc.Takes(x.want), step.Ended.Sub(step.Time), x)
		})
	}
}
