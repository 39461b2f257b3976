// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTheSummaryNamesWhatWasMeasured(t *testing.T) {
	cfg := SyncConfig{PacedInterval: 45 * time.Second}
	r := &Report{BMCs: 1000}
	require.Empty(t, cfg.Summary(r))

	paced := r.row(pacedName, "").set(figRate, 23.7).set("cpu_percent", 0.391).set("age_max_s", 44.12)
	r.row(keptWhole, "").set(figRate, 80_000).set(figCPU, 10)
	r.row(eachWhole, "").set(figCPU, 50)
	r.row(echoName, "").set(figCPU, 8)
	r.row(powerName, "").set(figRate, 900).set(figCPU, 1000)
	r.sum()
	ratios(r)
	require.Equal(t, `
One conductor reads 1000 simulated BMCs every 45s:
  It makes 24 readings a second, with 0.39 % of one core.
  The oldest power state is 44.1 s old.

At full speed, one conductor makes 80000 readings a second.
  A reading takes 1.25 times the CPU of a raw echo, which only moves the packets.
  ipmipower, which logs in for each reading, takes 100 times Ferrite's CPU.
  If Ferrite logs in each time too, ipmipower takes 20.0 times its CPU.
`, cfg.Summary(r))

	paced.set("reads_failed", 1).sum()
	require.Contains(t, cfg.Summary(r), "Some readings failed")
}

func TestTheRoundsTakeNoTimeBesideTheWarmUp(t *testing.T) {
	cfg := SyncConfig{BMCs: 1000, Rounds: 7, Parts: SyncParts(), PacedInterval: time.Minute, PacedFor: time.Minute}
	require.InDelta(t, 185, cfg.Duration().Seconds(), 5)

	cfg.Parts = []string{partRounds}
	require.Less(t, cfg.Duration(), time.Minute)
}
