// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Continue lets the waiting wave of a job start (J10). For a wave that was continued before, it changes nothing.
func (s *Jobs) Continue(ctx context.Context, id string, wave int) (*inventory.Job, error) {
	for { // it races with the runner; a conflict brings the replica up to date
		j, err := s.load(id)
		switch {
		case err != nil || wave <= j.Continued:
			return j.Job, err
		case j.State != inventory.JobRunning:
			return nil, refuse(node.Conflict, "Job %s starts no more waves: its state is %s. Retry it for the remaining nodes.", id, j.State)
		case j.Spec.WaveCheck == "":
			return nil, refuse(node.Conflict, "Job %s goes on by itself: only a job with a wave_check waits to be continued.", id)
		case j.WaitingWave() == 0:
			return nil, refuse(node.Conflict, "No wave of job %s is waiting: wave %d has not ended.", id, j.Continued)
		case j.WaitingWave() != wave:
			return nil, refuse(node.Conflict, "Job %s waits before wave %d, not before wave %d.", id, j.WaitingWave(), wave)
		}
		j.Continued = wave
		if err := s.save(ctx, &j, persistence.Tx{}); !isConflict(err) {
			return j.Job, err
		}
	}
}

// keepUp reports whether the job is still this attempt's to run. It takes a continue in, because a new attempt would repeat the pause.
func (x *run) keepUp() bool {
	if now, _ := x.Jobs.store.Get(jobKey(x.job.UUID)); now.Rev == x.job.rev {
		return true
	}
	now, err := x.Jobs.load(x.job.UUID)
	if err != nil {
		return false
	}
	isUnmoved := now.State == inventory.JobRunning && now.Runner == x.job.Runner && now.Started == x.job.Started
	if !isUnmoved || x.job.WaitingWave() == 0 {
		return false
	}
	*x.job.Job, x.job.rev = *now.Job, now.rev
	return true
}

// isAbandoned reports whether nobody has continued the waiting wave in time.
func isAbandoned(j *inventory.Job, now time.Time) bool {
	return j.WaitingWave() > 0 && now.After(j.WaitsUntil())
}

// abandon cancels such a job, which would otherwise hold one of the places for running jobs. A continue that comes first wins.
func (x *run) abandon(ctx context.Context) error {
	j := x.job.Job
	j.Reason = fmt.Sprintf("canceled because nobody has continued wave %d for %.0f days", j.WaitingWave(), inventory.LongestWait.Hours()/24)
	j.State = inventory.JobCanceling
	return x.finish(ctx, persistence.Tx{})
}
