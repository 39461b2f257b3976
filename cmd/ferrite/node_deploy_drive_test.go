// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFileThatIsNoConfigDriveStopsTheDeploymentBeforeAnyRequest(t *testing.T) {
	file := filepath.Join(t.TempDir(), "user-data")
	require.NoError(t, os.WriteFile(file, []byte("# web servers\n#cloud-config\nhostname: web\n"), 0o600))
	var out, errOut bytes.Buffer
	code := run([]string{"node", "deploy", "n1", "--api", "http://127.0.0.1:1", "--image", "http://127.0.0.1:1/disk.raw", "--config-drive", file}, &out, &errOut)
	assert.Equal(t, exitUsage, code)
	assert.Contains(t, errOut.String(), "remove what is above line 2")
}
