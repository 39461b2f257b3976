// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

func TestTheNodesOfACanceledJobGetTheirResultsLater(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(id string, ticket node.Ticket) (int, string) {
			r.accept(id, ticket)
			r.putNode(&node.Node{UUID: id, PowerState: node.PowerOn, Intent: &node.Intent{Request: "req"}})
			return http.StatusAccepted, ""
		}
		r.create(7, inventory.JobSpec{Verb: inventory.JobPower, Target: "rebooting", Wait: true, Timeout: time.Minute, Concurrency: 3, MaxFailures: -1})
		r.runner("c1")
		time.Sleep(90 * time.Second) // the first three time out
		_, err := r.Cancel(t.Context(), "job", "test")
		require.NoError(t, err)
		j, _ := r.finished()
		require.Equal(t, 6, j.Unconfirmed)
		retry := &inventory.Job{UUID: "retry", RetryOf: "job"}
		require.NoError(t, r.Create(t.Context(), retry, "{}", nil, nil))

		r.putNode(&node.Node{UUID: "0", PowerState: node.PowerOn})
		r.putNode(&node.Node{UUID: "3", PowerState: node.PowerOn})
		r.putNode(&node.Node{UUID: "4", PowerState: node.PowerOn, LastError: "no answer"})
		r.putNode(&node.Node{UUID: "4", PowerState: node.PowerOn, Intent: &node.Intent{Request: "other"}})
		time.Sleep(time.Second)
		j, results := r.finished()
		var states []inventory.ItemState
		for _, x := range results {
			states = append(states, x.State)
		}
		assert.Equal(t, []inventory.ItemState{"unconfirmed", "unconfirmed", "unconfirmed", "succeeded", "failed", "unconfirmed", "skipped"}, states)
		assert.Equal(t, wire.JobCounts{Total: 7, Succeeded: 1, Failed: 1, Unconfirmed: 4, Skipped: 1}, wire.ShowJob(j).Counts)
		assert.Equal(t, []string{"canceled", "retry"}, []string{string(j.State), j.RetriedBy})

		time.Sleep(6 * time.Minute)
		assert.Empty(t, r.List(), "an operation without an end does not keep its job")
	})
}

func TestAPausingJobShowsWhenItsNextWaveStarts(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		r.send = func(id string, ticket node.Ticket) (int, string) {
			time.Sleep(10 * time.Second)
			return r.accept(id, ticket)
		}
		r.create(4, inventory.JobSpec{Concurrency: 2, WaveSize: 2, Interval: time.Minute, MaxFailures: -1})
		r.runner("c1")
		nextAfter := func(pause time.Duration) time.Time {
			time.Sleep(pause)
			j, _ := r.Get("job")
			return wire.ShowJob(j).NextWaveAt
		}
		assert.Zero(t, nextAfter(5*time.Second), "the first wave is under way")
		next := nextAfter(30 * time.Second)
		assert.Zero(t, nextAfter(time.Minute))
		r.finished()
		assert.WithinDuration(t, r.taken["2"][0].Add(-10*time.Second), next, time.Second)
	})
}
