// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// everywhere ends the help of a metric that is about the whole cluster.
const everywhere = "; every conductor counts all of them: take max, not sum."

const (
	stuckAfter        = 3 * time.Hour  // by default, an installer or a firmware task may take two hours
	erasureStuckAfter = 48 * time.Hour // overwriting a large disk takes more than a day
)

// isStuck reports whether a node has stayed too long in a state that ends by itself. A hold is no such state.
func isStuck(n *node.Node, now time.Time) bool {
	limit := stuckAfter
	if n.ProvisionState == node.CleanWait {
		limit = erasureStuckAfter
	}
	return n.ProvisionState.Row().Unstable && now.Sub(n.ProvisionUpdatedAt) > limit
}

// nodeMetrics counts the nodes that need a person. Those that have failed are in conductor_nodes.
func nodeMetrics(out scrape, store persistence.Store, now time.Time) {
	const noFault = "none"
	maintenance, stuck := map[string]int{noFault: 0}, map[node.State]int{}
	store.Nodes(nil, func(n *node.Node) bool {
		if n.Maintenance {
			maintenance[cmp.Or(n.Fault, noFault)]++
		}
		if isStuck(n, now) {
			stuck[n.ProvisionState]++
		}
		return true
	})

	for fault, count := range maintenance {
		out.add("conductor_nodes_maintenance", "Nodes in maintenance, by their fault"+everywhere,
			float64(count), prometheus.Labels{"fault": fault})
	}
	for state, row := range node.StateTable {
		if row.Unstable {
			out.add("conductor_nodes_stuck", "Nodes that should have left their provision state long ago"+everywhere,
				float64(stuck[state]), prometheus.Labels{"provision_state": string(state)})
		}
	}
}

// jobMetrics reads the stored jobs. Unlike a counter, they still show a failure after its conductor has died.
func jobMetrics(out scrape, jobs []*inventory.Job) {
	counts := map[inventory.JobState]int{inventory.JobRunning: 0, inventory.JobFailed: 0}
	var lastFailure int64
	for _, job := range jobs {
		if job.Spec.DryRun {
			continue
		}

		counts[job.State]++
		if job.State == inventory.JobFailed && job.RetriedBy == "" {
			lastFailure = max(lastFailure, job.FinishedAt.Unix())
		}
	}

	for state, count := range counts {
		out.add("conductor_jobs", "Stored jobs by their state, without dry runs"+everywhere,
			float64(count), prometheus.Labels{"state": string(state)})
	}
	out.add("conductor_job_failure_last_time_seconds",
		"When the last failed job ended that nobody has retried, as Unix time; 0 = there is none.",
		float64(lastFailure), nil)
}
