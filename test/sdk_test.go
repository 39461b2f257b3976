// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestOpenStackSDK runs the jobs in testdata/sdk.py with the real openstacksdk.
func TestOpenStackSDK(t *testing.T) {
	t.Parallel()
	s := newBasicSite(t, "--sync-power-state-interval", "0") // a reading would clear the last_error of an aborted service
	c := exec.Command(python, "testdata/sdk.py")
	c.Env = []string{"HOME=" + s.dir, "ENDPOINT=" + s.api, "PASSWORD=" + basicPassword}
	out, err := c.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "Ran 8 tests")
}
