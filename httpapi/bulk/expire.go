// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"time"

	"ferrite/node/inventory"
	"ferrite/persistence"
)

// Beyond these bounds the oldest finished jobs of the projects that keep the most expire early, but never before their clients could read
// the results.
const (
	maxKeptJobs  = 1000
	maxKeptNodes = 1_000_000
	minRetention = time.Minute
)

// abandonedAfter is the age at which a half-created job counts as left behind by a failed request.
const abandonedAfter = 10 * time.Minute

// expired picks the jobs to delete from all jobs, which are sorted newest first.
func expired(jobs []*inventory.Job, retention time.Duration, now time.Time) (out []*inventory.Job) {
	mostJobs := fairShare(jobs, maxKeptJobs, func(*inventory.Job) int { return 1 })
	mostNodes := fairShare(jobs, maxKeptNodes, func(j *inventory.Job) int { return j.Total })
	kept, nodes := map[string]int{}, map[string]int{} // by project
	for _, j := range jobs {
		keep := retention
		kept[j.Project]++
		if nodes[j.Project] += j.Total; kept[j.Project] > mostJobs || nodes[j.Project] > mostNodes {
			keep = min(keep, minRetention)
		}
		if j.State == inventory.JobDeleting ||
			j.State == inventory.JobCreating && now.Sub(j.UpdatedAt) > abandonedAfter ||
			j.State.Finished() && now.Sub(j.FinishedAt) > keep {
			out = append(out, j)
		}
	}
	return out
}

// delete removes a job a page at a time, so that no log entry holds up other commits. The job's own record goes last.
func (s *Jobs) delete(ctx context.Context, id string) error {
	j, err := s.load(id)
	if err != nil || j.State.Active() {
		return nil //nolint:nilerr // another conductor has deleted it
	}
	j.State, j.Runner = inventory.JobDeleting, s.self
	for j.Total > 0 {
		first := (j.Total - 1) / pageSize * pageSize
		tx := persistence.Tx{Del: []persistence.Key{pageKey(id, first)}}
		for i := first; i < min(j.Started, j.Total); i++ {
			tx.Del = append(tx.Del, itemKey(id, i))
		}
		j.Total = first
		if err := s.save(ctx, &j, tx); err != nil {
			return err
		}
	}
	_, err = s.store.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: jobKey(id), Rev: j.rev}}, Del: []persistence.Key{jobKey(id), requestKey(id)}})
	return err
}
