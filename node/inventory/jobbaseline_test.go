// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheFirstTargetsOfABaselineJobHaveWavesOfTheirOwn(t *testing.T) { // J8
	waves := func(size, together int) (all []int) {
		j := &Job{State: JobRunning, Total: 9, Spec: JobSpec{Concurrency: 64, WaveSize: size, MaxFailures: -1}}
		j.Spec.SetBaseline("a", Trial{All: 3, Together: together})
		for n := j.Startable(); n > 0; n = j.Startable() {
			all, j.Started, j.Running = append(all, n), j.Started+n, []int{j.Started}
			require.Zero(t, j.Startable())
			j.Succeeded, j.Running = j.Started, nil
		}
		last, _, _ := j.WaveOf(j.Total - 1)
		assert.Len(t, all, last)
		return all
	}
	assert.Equal(t, []int{3, 6}, waves(0, 3))
	assert.Equal(t, []int{2, 1, 2, 2, 2}, waves(2, 3))
	assert.Equal(t, []int{3, 5, 1}, waves(5, 3))
	assert.Equal(t, []int{1, 1, 1, 5, 1}, waves(5, 1), "a tenant's machine does not share the trial of a free one")

	j := &Job{State: JobRunning, Total: 9, Started: 3, Succeeded: 2, Failed: 1, Spec: JobSpec{Concurrency: 64, MaxFailures: 5}}
	j.Spec.SetBaseline("a", Trial{3, 3})
	assert.Zero(t, j.Startable(), "max_failures does not cover the first targets")
	j.Started, j.Succeeded = 4, 3
	assert.Equal(t, 5, j.Startable())
}

func TestTheSelectorOfABaselineJobIsStoredAsRelease040ReadsIt(t *testing.T) { // J8
	var s JobSpec
	s.SetSelector("r1* power=on", "power=on")
	s.SetBaseline("a", Trial{2, 2})
	s.Selector += countedTerm
	s.SetBaseline("a", Trial{2, 1}) // a retry
	name, first := s.Baseline()
	assert.Equal(t, []any{"a", Trial{2, 1}, "r1* power=on", "power=on", true}, []any{name, first, s.ShownSelector(), s.FieldTerms(), s.Counted()})
	assert.Equal(t, "r1* power=on\nbaseline_job_needs_newer_conductor=a/2/1\npower=on\nexpect_in_use=counted", s.Selector)
}
