// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAFirstHourAloneIsABaseline(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"first-hour-5-worse.json", "commit-worse.json"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
	}
	require.ErrorIs(t, Kept(dir, "", 0, ""), ErrNothingKept)

	require.NoError(t, os.WriteFile(filepath.Join(dir, "first-hour-5.json"), nil, 0o600))
	require.NoError(t, Kept(dir, "", 0, ""))
}

func TestAHopelessFirstHourEndsBeforeItsFirstTurn(t *testing.T) {
	for want, cfg := range map[string]FirstHourConfig{
		"lower --bmcs":               {Machines: 2_000_000_000},
		"is not a binary of Ferrite": {Machines: 1, Beside: "true"},
	} {
		t.Run(want, func(t *testing.T) {
			_, err := FirstHour(t.Context(), cfg)
			require.ErrorContains(t, err, want)
		})
	}
}
