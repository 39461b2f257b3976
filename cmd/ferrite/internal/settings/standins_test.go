// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package settings

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/clusterversion"
	"ferrite/persistence/datadir"
)

func TestOnlyAnOldFolderThatSwitchesPowerKeepsItsStandIns(t *testing.T) { // F5
	const log, lastRun, waiting = "wal/1.wal", "last-run", "ironic.conf.d/a.conf"
	ramdisk := []string{"--deploy-kernel=http://192.0.2.1/k", "--deploy-ramdisk=http://192.0.2.1/r"}
	for name, c := range map[string]struct {
		version clusterversion.Version // 0 = the folder has no format
		files   []string
		args    []string
		keeps   bool
	}{
		"new":                        {},
		"0.3.0":                      {files: []string{log}, keeps: true},
		"0.4.0":                      {version: 2, files: []string{log, lastRun}, keeps: true},
		"0.4.0 with a ramdisk":       {version: 2, files: []string{log, lastRun}, args: ramdisk},
		"0.4.0 with the setting":     {version: 2, files: []string{log, lastRun}, args: []string{"--prefer-real-interfaces"}},
		"0.5.0":                      {version: 2, files: []string{log, lastRun, acceptedFile}},
		"0.5.0 with a waiting value": {version: 2, files: []string{log, lastRun, waiting}},
		"0.5.0 without its mark":     {version: 3, files: []string{log, lastRun}},
		"restored":                   {version: 2, files: []string{log}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			texts := map[string]string{"ironic.conf": "[DEFAULT]\n", waiting: "[DEFAULT]\nenabled_hardware_types = redfish\n"}
			for _, file := range append(c.files, "ironic.conf") {
				path := filepath.Join(dir, file)
				require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
				require.NoError(t, os.WriteFile(path, []byte(texts[file]), 0o600))
			}
			if c.version > 0 {
				require.NoError(t, datadir.Folder(dir).EnsureFormat())
				require.NoError(t, datadir.Folder(dir).FollowVersion(c.version))
			}

			assert.Equal(t, c.keeps, startsWithStandIns(t, dir, c.args...))
			assert.Equal(t, c.keeps, startsWithStandIns(t, dir, c.args...), "after the cluster version has risen")
			assert.False(t, startsWithStandIns(t, dir, "--accept-config-files"))
			assert.False(t, startsWithStandIns(t, dir), "one confirmation is enough")
		})
	}
}

// startsWithStandIns leaves in a folder what a run leaves, and reports whether that run had prefer_real_interfaces off.
func startsWithStandIns(t *testing.T, dir string, args ...string) bool {
	c := &cobra.Command{Use: "serve"}
	Bind(c)
	require.NoError(t, c.ParseFlags(append(args, "--data-dir", dir, "--config", filepath.Join(dir, "ironic.conf"))))
	s, err := Peek(c, c.Flags())
	require.NoError(t, err)

	require.NoError(t, NoteStandIns(s))
	require.NoError(t, datadir.Folder(dir).FollowVersion(clusterversion.V3))
	require.NoError(t, NoteStarted(s))
	return !s.Bool("prefer_real_interfaces")
}
