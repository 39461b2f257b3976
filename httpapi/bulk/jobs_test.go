// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// interrupted is a store that calls a function before the commit that would start a job.
type interrupted struct {
	persistence.Store
	before func() error
}

func (s interrupted) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	if tx.Put[0].Kind == persistence.KindJobRequest {
		if err := s.before(); err != nil {
			return 0, err
		}
	}
	return s.Store.Commit(ctx, tx)
}

func TestARepeatReplacesAHalfCreatedJob(t *testing.T) {
	withRig(t, func(t *testing.T, r *rig) {
		create := func(jobs *Jobs, user string, nodes int) error {
			return jobs.Create(t.Context(), &inventory.Job{UUID: "job", User: user}, "{}", make([]inventory.JobTarget, nodes), nil)
		}
		dying := NewJobs(interrupted{r.mem, func() error { return persistence.ErrClosed }}, node.Owner{Name: "c2"})
		require.ErrorIs(t, create(dying, "ada", pageSize+1), persistence.ErrClosed)

		require.ErrorContains(t, create(r.Jobs, "otto", 1), "already exists")
		require.NoError(t, create(r.Jobs, "ada", 1))
		assert.Equal(t, 1, r.mem.Len(persistence.KindJobTargets))
		require.ErrorContains(t, create(r.Jobs, "ada", 1), "already exists")
	})
}

func TestOneOfTwoRacingJobsWithAReceiptStarts(t *testing.T) { // R6
	for _, rival := range []string{"job", "another"} {
		withRig(t, func(t *testing.T, r *rig) {
			create := func(jobs *Jobs, id string) error {
				targets := make([]inventory.JobTarget, 1)
				return jobs.Create(t.Context(), &inventory.Job{UUID: id}, "{}", targets, &node.Receipt{ID: "key"})
			}
			overtaken := NewJobs(interrupted{r.mem, func() error { return create(r.Jobs, rival) }}, node.Owner{Name: "c2"})

			var refusal *node.Error
			require.ErrorAs(t, create(overtaken, "job"), &refusal)
			assert.Equal(t, node.Exists, refusal.Kind)
			assert.Len(t, r.List(), 1)
		})
	}
}
