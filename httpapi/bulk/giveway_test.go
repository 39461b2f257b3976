// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

func TestAJobStartsNoMachineAheadOfAnEmergencyStop(t *testing.T) { // P15
	for target, started := range map[node.PowerState]int{node.PowerOn: 0, node.PowerOff: 2} {
		withRig(t, func(t *testing.T, r *rig) {
			// Its interval stands in for the time that a large stop takes.
			spec := inventory.JobSpec{
				Verb: inventory.JobPower, Target: string(node.PowerOff), KeepsOff: true, DefaultPace: true,
				Concurrency: 1, WaveSize: 1, Interval: time.Minute, MaxFailures: -1,
			}
			require.NoError(t, r.Create(t.Context(), &inventory.Job{UUID: "stop", Spec: spec}, "{}", []inventory.JobTarget{{UUID: "a"}, {UUID: "b"}}, nil))
			r.create(2, inventory.JobSpec{Verb: inventory.JobPower, Target: string(target), Concurrency: 2, MaxFailures: -1})
			r.runner("c1")

			assert.Equal(t, started, r.afterAWhile()[0], target)
			j, _ := r.finished()
			assert.Equal(t, 2, j.Started, "it goes on when the stop has reached all its nodes")
		})
	}
}
