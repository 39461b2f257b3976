// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"github.com/prometheus/client_golang/prometheus"

	"ferrite/internal/sched/fair"
)

// backlogMetrics shows what waits for the log, and why.
func (c *Conductor) backlogMetrics(s scrape) {
	b := c.store.Backlog()
	for class := range fair.Classes {
		s.add("conductor_backlog_changes", "Changes that wait for their turn in the log, by what has caused them: a request, a job, or automatic work.",
			float64(b.Waiting[class]), prometheus.Labels{"class": class.String()})
	}
	s.add("conductor_backlog_seconds", "For how long the oldest change has waited for its turn in the log.", b.Oldest.Seconds(), nil)
	s.add("conductor_last_commit_seconds", "How long the last change took once its turn had come. At a follower, that includes the wait at the leader.", b.Commit.Seconds(), nil)
}
