// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bulk

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node/inventory"
	"ferrite/node/inventory/pace"
	"ferrite/persistence"
)

func TestOnlyADryRunThatAsksNoServerExceedsItsWindow(t *testing.T) {
	started := func(spec inventory.JobSpec) int {
		j := &inventory.Job{Spec: spec, State: inventory.JobRunning, Total: 1000}
		issueTickets(j, &persistence.Tx{})
		assert.Equal(t, spec, j.Spec)
		return j.Started
	}
	assert.Equal(t, maxBatch, started(inventory.JobSpec{Verb: inventory.JobPower, Concurrency: pace.Usual, DryRun: true}))
	assert.Equal(t, pace.Usual, started(inventory.JobSpec{Verb: inventory.JobPower, Concurrency: pace.Usual}))
	assert.Equal(t, pace.Usual, started(inventory.JobSpec{Verb: inventory.JobProvision, Concurrency: pace.Usual, DryRun: true}))
	assert.Equal(t, 3, started(inventory.JobSpec{Verb: inventory.JobPower, Concurrency: 3, DryRun: true}))
}
