// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRestoreTakesMissingFlagsFromConfig(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("c7.yaml", []byte("name: c7\ndata_dir: /d\ncluster_key_file: /k\n"), 0o600))
	for want, flags := range map[string]restoreFlags{
		"--config c7.yaml --data-dir /d --cluster-key-file /k --name c7": {config: "c7.yaml"},
		"--config c7.yaml --data-dir e --cluster-key-file l --name c8":   {config: "c7.yaml", dir: "e", name: "c8", keyFiles: []string{"l"}},
	} {
		serve, err := flags.complete()
		require.NoError(t, err)
		assert.Equal(t, want, serve)
	}
}
