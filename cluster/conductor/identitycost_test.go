// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnUnchangedIdentityCostsNoRequestAndNoCommit(t *testing.T) { // I1, P1
	onIdentityRig(t, 1, "ipmi redfish", func(r identityRig) {
		r.add("m", 0)
		r.rounds(30) // the first health checks have passed
		require.NotNil(r.t, r.record("m").Machine)
		requests := func() int { return int(r.bmcs.Stats().Commands) + r.redfish.BMC(0).Stats().Requests }

		// A health check asks more, so the quietest of some spans counts.
		least := 1000
		commits := r.c.fleet.Stats().Commits
		for range 4 {
			asked, readings := requests(), r.c.fleet.Stats().Matches
			r.rounds(4)
			readings = r.c.fleet.Stats().Matches - readings
			require.NotZero(r.t, readings)
			least = min(least, requests()-asked-int(readings))
		}
		assert.Zero(r.t, least, "requests besides the readings")
		assert.Equal(r.t, commits, r.c.fleet.Stats().Commits)
	})
}
