// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bench/internal/outside"
)

func TestTheComparisonShowsWhereIronicWins(t *testing.T) {
	r := &Report{Bench: ironicBench}
	r.row("ironic, ipmi", "").set("enroll_s", 9).set("verify_s", 9).set("age_max_s", 60).set(figMostReadings, 500)
	r.row("ironic tuned, ipmi", "").set("enroll_s", 8).set("verify_s", 2).set("age_max_s", 61).set(figMostReadings, 900)
	r.row("ferrite, ipmi", "").set("enroll_s", 1).set("verify_s", 3).set("age_max_s", 57).set(figMostReadings, 700)
	r.sum()

	require.Contains(t, r.Markdown(), `
| seconds to enroll the fleet | 9 | 8 | 1 | ferrite |
| seconds to verify it | 9 | 2 | 3 | **ironic tuned** |
| age of the oldest state, in seconds | 60 | 61 | 57 | level |
| most readings a second | 500 | 900 | 700 | **ironic tuned** |
`)
}

func TestSurplusReadingsDoNotLowerTheCost(t *testing.T) {
	var row Row
	row.setSync(outside.Turn{Machines: 100, Interval: time.Minute}, outside.SyncFigures{Readings: 200, Cost: outside.Cost{CPU: time.Second}})
	require.Equal(t, []float64{10_000}, row.rounds[figCPU])
}

func TestAFailedPartDoesNotEndTheComparison(t *testing.T) {
	empty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"nodes": []}`) }))
	defer empty.Close()

	_, err := Ironic(t.Context(), IronicConfig{
		BMCs: 1, Parts: []string{"ipmi", "redfish"}, Endpoint: empty.URL, Dir: t.TempDir(), Self: filepath.Join(t.TempDir(), "missing"),
	})
	require.ErrorContains(t, err, "ipmi: ")
	require.ErrorContains(t, err, "redfish: ")
}
