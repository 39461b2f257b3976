// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestMachinesShareTheLink(t *testing.T) {
	for machines, takes := range map[int]time.Duration{1: 100 * time.Second, 4: 400 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			r := newMemoryRig(t, machines, func(c *Config) { c.Link, c.Start = 0.08, time.Minute })
			r.api.set(func() { r.api.ramdisk = make([]byte, 1e6) })
			for i := range machines {
				r.fleet.BMC(i).SetPower(true)
			}
			time.Sleep(takes*9/10 + time.Minute)
			require.Zero(t, r.Stats().Starts)
			time.Sleep(takes/10 + 5*time.Second)
			require.EqualValues(t, machines, r.Stats().Starts)
		})
	}
}
