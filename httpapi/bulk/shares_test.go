// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory"
)

// fill creates jobs of a project until one is refused.
func (r *rig) fill(project string) (accepted int, refusal error) {
	for ; ; accepted++ {
		if err := r.Create(r.t.Context(), &inventory.Job{UUID: uuid.NewString(), Project: project}, "{}", []inventory.JobTarget{{UUID: "n"}}, nil); err != nil {
			return accepted, err
		}
	}
}

func TestProjectsLeaveJobPlacesForOthersAndForTheSystem(t *testing.T) { // A5
	withRig(t, func(t *testing.T, r *rig) {
		var got []int
		for i := range 10 {
			n, _ := r.fill(fmt.Sprint("project", i))
			got = append(got, n)
		}
		assert.Equal(t, []int{32, 32, 32, 16, 8, 4, 2, 1, 1, 0}, got)
		n, err := r.fill("")
		assert.Equal(t, 32, n)
		require.ErrorContains(t, err, "32 jobs are running, which is the limit")
	})
	withRig(t, func(t *testing.T, r *rig) {
		r.PerProject = 2
		_, err := r.fill("blue")
		require.ErrorContains(t, err, "2 jobs are running in this project")
	})
}

func TestAProjectsJobsDoNotPushOutThoseOfOthers(t *testing.T) { // A5
	now := time.Now()
	finished := func(project string, count, nodes int) (jobs []*inventory.Job) {
		for range count {
			jobs = append(jobs, &inventory.Job{Project: project, State: inventory.JobFailed, Total: nodes, FinishedAt: now.Add(-time.Hour)})
		}
		return jobs
	}
	older := append(finished("red", 5, 10), finished("", 5, 10)...)
	for name, c := range map[string]struct{ jobs, nodes, expire int }{"many": {1200, 1, 210}, "large": {12, 100_000, 3}} {
		gone := map[string]int{}
		for _, j := range expired(append(finished("blue", c.jobs, c.nodes), older...), 24*time.Hour, now) {
			gone[j.Project]++
		}
		assert.Equal(t, map[string]int{"blue": c.expire}, gone, name)
	}
}
