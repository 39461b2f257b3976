// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// The endpoint forces the recorded power state, and the bench's own conductors observe. Both count as noticing a change.
func TestTheBenchMeasuresARunningEndpoint(t *testing.T) {
	t.Parallel()
	s := newSite(t, "--sync-power-state-interval", "1s")
	out := t.TempDir()

	r := benchReport(t, fmt.Sprintf("ironic --endpoint %s --pids %d --out %s --only ipmi --bmcs 3 --interval 1s", s.api, s.p.cmd.Process.Pid, out))

	require.Len(t, r.Results, 2)
	for _, row := range r.Results {
		require.Positive(t, row.Figures["notice_s"].Min, row.Name)
		require.Positive(t, row.Figures["memory_mb"].Median, row.Name)
	}

	_, list := s.call("GET", "/v1/nodes", nil)
	require.Equal(t, []any{}, list["nodes"])

	saved, err := filepath.Glob(filepath.Join(out, "*.json"))
	require.NoError(t, err)
	require.Len(t, saved, 1, "the report of the unfinished run is removed")
}
