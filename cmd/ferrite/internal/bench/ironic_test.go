// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

func TestTheNameOfTheResultsFolderIsNoPattern(t *testing.T) {
	f := ironicFlags{benchFlags: benchFlags{env: &cmdutil.Env{}, out: filepath.Join(t.TempDir(), "run[1]")}}
	require.NoError(t, f.savePart(measured(1)))
	require.NoError(t, f.removePart())

	left, err := os.ReadDir(f.out)
	require.NoError(t, err)
	require.Empty(t, left)
}
