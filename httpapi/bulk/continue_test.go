// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory"
)

// afterAWhile lets the runner do what it would, and returns how many nodes have started and which wave waits.
func (r *rig) afterAWhile() [2]int {
	time.Sleep(10 * time.Second)
	j, _ := r.Get("job")
	return [2]int{j.Started, j.WaitingWave()}
}

func (r *rig) release(wave int) error {
	_, err := r.Continue(r.t.Context(), "job", wave)
	return err
}

func TestEachWaveWaitsForItsOwnContinue(t *testing.T) { // J10
	withRig(t, func(t *testing.T, r *rig) {
		r.create(5, inventory.JobSpec{Concurrency: 1, WaveSize: 2, MaxFailures: -1, WaveCheck: inventory.CheckAfter})
		stop := r.runner("c1")
		assert.Equal(t, [2]int{0, 1}, r.afterAWhile(), "the first wave waits too")
		require.ErrorContains(t, r.release(2), "waits before wave 1")

		require.NoError(t, r.release(1))
		require.ErrorContains(t, r.release(2), "wave 1 has not ended")
		assert.Equal(t, [2]int{2, 2}, r.afterAWhile())
		require.NoError(t, r.release(1))
		assert.Equal(t, [2]int{2, 2}, r.afterAWhile(), "a repeat starts nothing")

		stop()
		stop = r.runner("c2")
		assert.Equal(t, [2]int{2, 2}, r.afterAWhile(), "nor does a takeover")
		stop()
		require.NoError(t, r.release(2))
		r.runner("c2")
		assert.Equal(t, [2]int{4, 3}, r.afterAWhile(), "a continue outlasts a restart")

		_, err := r.Cancel(t.Context(), "job", "test")
		require.NoError(t, err)
		require.ErrorContains(t, r.release(3), "starts no more waves")
		j, _ := r.finished()
		assert.Equal(t, 4, j.Started)
	})
}

func TestAContinueNeitherEndsNorRepeatsThePause(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		r.create(2, inventory.JobSpec{Concurrency: 1, WaveSize: 1, Interval: time.Minute, WaveCheck: inventory.CheckBefore})
		r.runner("c1")
		require.NoError(t, r.release(1))
		r.afterAWhile()
		require.NoError(t, r.release(2))
		r.finished()
		assert.InDelta(t, 60, r.taken["1"][0].Sub(r.taken["0"][0]).Seconds(), 1)
	})
}

func TestAJobThatNobodyContinuesGivesUpItsPlace(t *testing.T) { // J10
	withRig(t, func(t *testing.T, r *rig) {
		r.create(2, inventory.JobSpec{Concurrency: 1, WaveSize: 1, WaveCheck: inventory.CheckAfter})
		time.Sleep(24 * time.Hour)
		require.NoError(t, r.release(1))
		stop := r.runner("c1")
		r.afterAWhile()
		stop()

		time.Sleep(inventory.LongestWait - time.Minute)
		r.runner("c2")
		assert.Equal(t, [2]int{1, 2}, r.afterAWhile(), "each wave has the whole time")
		j, results := r.finished()
		assert.Equal(t, inventory.JobCanceled, j.State)
		assert.Equal(t, "canceled because nobody has continued wave 2 for 7 days", j.Reason)
		assert.Equal(t, inventory.ItemSkipped, results[1].State)
	})
}
