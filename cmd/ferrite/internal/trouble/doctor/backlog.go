// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"

	"ferrite/internal/text/prose"
)

// A backlog is reported once a change has waited for longBacklog. With commits above slowCommit, the log is its cause. Both are seconds.
const (
	longBacklog = 5
	slowCommit  = 0.25
)

// commitBacklog reports changes that wait for the log, and whether that is slow or is given too much.
func (e *examination) commitBacklog() {
	const check = "backlog"
	waited, known := e.metrics.Value("conductor_backlog_seconds")
	if !known {
		return // an older version
	}
	if waited < longBacklog {
		e.add(areaConductor.OK(check, "the log keeps up with the changes"))
		return
	}
	count := func(class string) int { return e.metrics.Count("conductor_backlog_changes", "class", class) }
	requests, jobs, automatic := count("request"), count("job"), count("automatic")
	commit, _ := e.metrics.Value("conductor_last_commit_seconds")
	found := fmt.Sprintf("the log is %s behind, the oldest by %.0f s: %d of requests, %d of jobs, %d automatic; a commit takes %.2f s",
		prose.Count(requests+jobs+automatic, "change"), waited, requests, jobs, automatic, commit)
	do := `the log is fast, but is given more than it takes: the audit log names the callers, and "ferrite job list" the jobs`
	if commit > slowCommit {
		do = "the log is slow: check the disks of the voters and the network between them, beginning at the leader"
	}
	e.add(areaConductor.Warn(check, found, fmt.Sprintf("no change to wait for %d s", longBacklog), do))
}
