// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/conductor"
)

func TestRestoreNamesWhatTheSettingsLack(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("bare.yaml", []byte("name: c7\n"), 0o600))
	assert.Regexp(t, "^2\n.*--data-dir is missing", transcript("restore b --config bare.yaml"))
	assert.Regexp(t, "^2\n.*typo.yaml: there is no such file", transcript("restore b --config typo.yaml"))
}

func TestRestoreTakesMissingFlagsFromConfig(t *testing.T) {
	t.Chdir(t.TempDir())
	var folder string
	_, address := conductorWithNodes(t, 1, func(c *conductor.Config) { folder = c.DataDir })
	succeeds(t, "backup b --api "+address)

	key, err := os.ReadFile(filepath.Join(folder, "cluster.key"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("k", key, 0o600))
	require.NoError(t, os.WriteFile("l", key, 0o600))
	require.NoError(t, os.WriteFile("c7.yaml", []byte("name: c7\ndata_dir: d\ncluster_key_file: k\n"), 0o600))

	const others = "--data-dir e --cluster-key-file l --name c8"
	for flags, want := range map[string]string{"": "--data-dir d --cluster-key-file k --name c7", others: others} {
		out := succeeds(t, "restore b --config c7.yaml "+flags)
		assert.Contains(t, out, "next: ferrite serve --config c7.yaml "+want+"\n")
	}
}
