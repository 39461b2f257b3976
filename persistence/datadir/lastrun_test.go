// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func noted(t *testing.T) (Folder, []byte) {
	t.Helper()
	d := Folder(t.TempDir())
	require.NoError(t, d.NoteRun(time.Unix(1000, 0), 7))
	data, err := os.ReadFile(d.LastRunFile())
	require.NoError(t, err)
	return d, data
}

func TestANoteSurvivesRenamingAndNewPermissions(t *testing.T) {
	d, _ := noted(t)
	moved := Folder(filepath.Join(t.TempDir(), "moved"))
	require.NoError(t, os.Rename(string(d), string(moved)))
	require.NoError(t, os.Chmod(moved.LastRunFile(), 0o400))
	last, found := moved.LastRun()
	require.True(t, found)
	require.Equal(t, LastRun{At: time.Unix(1000, 0).UTC(), Rev: 7}, last)
}

func TestACopiedNoteIsRecognized(t *testing.T) { // L6
	d, older := noted(t)
	first, err := os.Stat(d.LastRunFile())
	require.NoError(t, err)
	testwait.Until(t, "the file system's clock to move", func() bool {
		require.NoError(t, d.NoteRun(time.Now(), 8))
		now, err := os.Stat(d.LastRunFile())
		return err == nil && now.ModTime().Sub(first.ModTime()) > 20*time.Millisecond
	})
	for range 3 { // a file system may reuse the inode of the older note
		require.NoError(t, d.NoteRun(time.Now(), 8))
		for _, to := range []Folder{d, Folder(t.TempDir())} {
			require.NoError(t, os.WriteFile(to.LastRunFile(), older, 0o600))
			last, found := to.LastRun()
			require.True(t, found && last.Copied)
		}
	}
}

func TestWithoutABirthTimeTheChangeTimeDecides(t *testing.T) {
	created := fileIdentity{Inode: 5, Changed: 1}
	require.False(t, fileIdentity{Inode: 5, Changed: int64(time.Second)}.isCopyOf(created))
	require.True(t, fileIdentity{Inode: 5, Changed: int64(time.Minute)}.isCopyOf(created))
	require.True(t, fileIdentity{Inode: 6, Changed: 1}.isCopyOf(created))
}

func TestADamagedNoteSaysNothing(t *testing.T) {
	d, data := noted(t)
	for i := range data {
		flipped := append([]byte(nil), data...)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{flipped, data[:i]} {
			require.NoError(t, os.WriteFile(d.LastRunFile(), damaged, 0o600))
			_, found := d.LastRun()
			require.False(t, found, "%q", damaged)
		}
	}
}
