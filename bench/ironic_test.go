// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bench/internal/outside"
)

func TestTheComparisonShowsWhereIronicWins(t *testing.T) {
	r := &Report{Bench: ironicBench}
	r.row("ironic, ipmi", "").set("enroll_s", 9).set("verify_s", 9).set("age_max_s", 60).set(figLargest, 500)
	r.row("ironic tuned, ipmi", "").set("enroll_s", 8).set("verify_s", 2).set("age_max_s", 61).set(figLargest, 900)
	r.row("ferrite, ipmi", "").set("enroll_s", 1).set("verify_s", 3).set("age_max_s", 57)
	r.row("ferrite large, ipmi", "").set("enroll_s", 30).set(figLargest, 700)
	r.sum()

	require.Contains(t, r.Markdown(), `
| seconds to enroll the fleet | 9 | 8 | 1 | 30 | ferrite |
| seconds to verify it | 9 | 2 | 3 | - | **ironic tuned** |
| age of the oldest state, in seconds | 60 | 61 | 57 | - | level |
| largest fleet that keeps the interval (computed) | 500 | 900 | - | 700 | **ironic tuned** |
`)
}

func TestFiguresOfATurn(t *testing.T) {
	minute := outside.Turn{Machines: 100, Interval: time.Minute}
	f := outside.SyncFigures{Readings: 200, Sweep: 5 * time.Second, Oldest: 64 * time.Second, Last: outside.Cost{CPU: time.Second}}

	var row Row
	row.setSync(minute, f)
	require.Equal(t, []float64{10_000}, row.rounds[figCPU], "surplus readings do not lower the cost")

	row.setLargestByCosts(minute, f)
	require.Empty(t, row.rounds[figLargest], "the interval was not kept")

	row.setLargestBySweep(minute, f)
	require.Equal(t, []float64{1200}, row.rounds[figLargest])
}
