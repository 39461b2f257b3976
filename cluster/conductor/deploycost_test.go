// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"fmt"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/slow"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// allocations counts those of the whole process.
func allocations(work func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	work()
	runtime.ReadMemStats(&after)
	return int(after.Mallocs - before.Mallocs)
}

func TestADeploymentDecodesNoInventoryDataThatItDoesNotRead(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		unread := []int{0, 0, 50_000} // values in the inventory of each machine; the first one warms up
		r := newFlowRigWithAgents(t, len(unread), nil, func(c *agents.Config) {
			c.Collected = func(i int) map[string]any {
				return map[string]any{"dmi": slices.Repeat([]string{"xy"}, unread[i])}
			}
		})

		var costs []int
		for i := range unread {
			name := r.withImage(r.inspected(i, []agents.Drive{localDrive("sda", fmt.Sprint("OS", i), 480)}))
			costs = append(costs, allocations(func() { r.move(name, "active", "", "active") }))
		}
		decoding := allocations(func() { persistence.One[inventory.Hardware](r.c.store, r.farm.Look(2).Node) })
		t.Logf("allocations: %d for the deployments, %d for decoding the large inventory once", costs, decoding)

		require.Greater(t, decoding, unread[2])
		require.Less(t, costs[2]-costs[1], decoding/2)
	})
}
