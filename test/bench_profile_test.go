// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheFirstHourTakesAProfile(t *testing.T) {
	t.Parallel()

	r := benchReport(t, "first-hour --bmcs 10 --profile realistic --hurry 100 --protocol redfish --phases soft-off,off")

	var names []string
	for _, row := range r.Results {
		names = append(names, row.Name)
		require.InDelta(t, 10, row.Figures["reached"].Median, 0, row.Name)
		require.Positive(t, row.Figures["slowest_request_ms"].Median, row.Name)
	}
	require.Equal(t, []string{"ferrite, soft-off", "ferrite, on", "ferrite, off"}, names)
	require.Greater(t, r.Results[0].Figures["wall_s"].Median, 0.3, "no shutdown is quicker")
	require.Positive(t, r.Results[1].Figures["starts_per_s"].Median)
}

func TestAPhaseEndsAtItsLimit(t *testing.T) {
	t.Parallel()

	r := benchReport(t, "first-hour --bmcs 10 --profile realistic --phases soft-off,on --limit 1s")

	require.Len(t, r.Results, 1)
	require.Contains(t, r.Results[0].Note, "stopped at the limit")
	require.Zero(t, r.Results[0].Figures["reached"].Median)
}
