// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/clusterkey"
	"ferrite/cluster/conductor"
	"ferrite/internal/testkit/slow"
	"ferrite/persistence/datadir"
	"ferrite/persistence/seal"
)

func TestRestoreNamesWhatTheSettingsLack(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("bare.yaml", []byte("name: c7\n"), 0o600))
	assert.Regexp(t, "^2\n.*--data-dir is missing", transcript("restore b --config bare.yaml"))
	assert.Regexp(t, "^2\n.*typo.yaml: there is no such file", transcript("restore b --config typo.yaml"))
}

func TestAnInterruptStopsARestore(t *testing.T) {
	t.Chdir(t.TempDir())
	var folder string
	conductorWithNodes(t, 1, func(c *conductor.Config) { folder = c.DataDir })
	succeeds(t, "backup b")

	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	root := newRoot()
	root.SetArgs([]string{"restore", "b", "--data-dir", "d", "--cluster-key-file", filepath.Join(folder, "cluster.key")})
	require.ErrorContains(t, root.ExecuteContext(ctx), "interrupted")
	assert.NoDirExists(t, "d")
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

	require.NoError(t, os.Mkdir("ironic.conf.d", 0o700))
	require.NoError(t, os.WriteFile("ironic.conf", []byte("[DEFAULT]\nhost = c1\n"), 0o600))
	require.NoError(t, os.WriteFile("ironic.conf.d/own.conf", []byte("[DEFAULT]\ndata_dir = f\nnats_listen = 127.0.0.1:1\ncluster_key_file = k\n"), 0o600))
	out := transcript("restore b --config ironic.conf")
	assert.Contains(t, out, "serve --config ironic.conf --data-dir f --cluster-key-file k --name c1\n")
	assert.Contains(t, out, "start once with --accept-ironic-options")

	const both = "--config ironic.conf --config ironic.conf.d/own.conf --data-dir g"
	assert.Contains(t, succeeds(t, "restore b "+both), "serve "+both+" --cluster-key-file k --name c1\n")

	t.Setenv("FERRITE_CONFIG", "c7.yaml")
	assert.Contains(t, succeeds(t, "restore b --data-dir h"), "serve --config c7.yaml --data-dir h --cluster-key-file k --name c7\n")
	t.Setenv("FERRITE_CONFIG", "gone.yaml")
	assert.Contains(t, succeeds(t, "restore b --data-dir i --cluster-key-file k"), "FERRITE_CONFIG are not used")
}

func TestABackupWithTwoKeysNamesTheOneThatMatters(t *testing.T) { // L3
	slow.Costly(t)
	t.Chdir(t.TempDir())
	keyIn := func(file string) []byte {
		text := clusterkey.New()
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		key, err := clusterkey.Parse(text)
		require.NoError(t, err)
		return key
	}
	active := keyIn("active")
	other := keyIn("other")
	conductorWithNodes(t, 1, func(c *conductor.Config) {
		c.Key = active
		c.Keys = [][]byte{other}
	})
	succeeds(t, "node set n1 driver_info.ipmi_password=secret")
	succeeds(t, "backup b")

	const warning = "its sessions would work again"
	assert.NotContains(t, succeeds(t, "restore b --data-dir d --cluster-key-file active,other"), warning)
	assert.Contains(t, succeeds(t, "restore b --data-dir e --cluster-key-file other,active"), warning)

	name, err := seal.Fingerprint(active)
	require.NoError(t, err)
	require.NoError(t, os.Rename("active", "other.old-"+name))
	for _, command := range []string{"verify b", "restore b --data-dir f"} {
		assert.Regexp(t, "(?s)^1\n.*it is in other.old-"+name, transcript(command+" --cluster-key-file other"))
	}
}

func TestARestoreConfirmsOnlyWhatWasConfirmed(t *testing.T) {
	slow.Costly(t)
	var folder string
	_, address := conductorWithNodes(t, 1, func(c *conductor.Config) { folder = c.DataDir })

	for _, marks := range []datadir.Marks{datadir.AllFiles, datadir.AllMarks} {
		t.Chdir(t.TempDir())
		require.NoError(t, datadir.Folder(folder).Mark(marks))
		succeeds(t, "backup b --api "+address)
		succeeds(t, "restore b --data-dir d --cluster-key-file "+filepath.Join(folder, "cluster.key"))
		assert.Equal(t, marks, datadir.Folder("d").Marks())
	}
}
