// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/persistence/clusterversion"
)

// The file as the releases write it. Every later version must read it.
const (
	formatOne = "{\"format\":1}\n0fb4e832\n" // 0.4.0
	formatTwo = "{\"format\":2}\n3b5340ab\n" // 0.5.0
)

// takeAndRelease does to a folder what a start does first.
func takeAndRelease(d Folder) error {
	claim, err := Take(Disk{Dir: string(d), MinFree: 1})
	if err != nil {
		return err
	}
	lock, err := claim.Use(string(d))
	if err != nil {
		return err
	}
	return lock.Close()
}

func TestFormatFileIsWrittenAnewAfterAnyDamage(t *testing.T) { // L1
	d := Folder(t.TempDir())
	sound := []byte(formatOne)
	damaged := [][]byte{make([]byte, len(sound)), make([]byte, 4096)}
	for i := range sound {
		damaged = append(damaged, sound[:i])
		for bit := range 8 {
			flipped := bytes.Clone(sound)
			flipped[i] ^= 1 << bit
			require.NoError(t, os.WriteFile(d.formatPath(), flipped, 0o600))
			require.Zero(t, d.readFormat(), "%q passes for a sound file", flipped)
		}
	}
	damaged = append(damaged, bytes.Replace(sound, []byte(":1"), []byte(":3"), 1), nil)
	for _, data := range damaged {
		require.NoError(t, os.Remove(d.formatPath()))
		if data != nil {
			require.NoError(t, os.WriteFile(d.formatPath(), data, 0o600))
		}
		require.NoError(t, takeAndRelease(d), "%q", data)
		written, err := os.ReadFile(d.formatPath())
		require.NoError(t, err)
		require.Equal(t, formatOne, string(written), "after %q", data)
	}
}

func TestNewerFolderIsRefusedBeforeItIsLocked(t *testing.T) { // L1
	d := Folder(t.TempDir())
	text := fmt.Appendf(nil, `{"format":%d,"later":true}`, NewestFormat+1)
	newer := fmt.Appendf(nil, "%s\n%s", text, SumText(text))
	require.NoError(t, os.WriteFile(d.formatPath(), newer, 0o600))

	_, locking := Lock(string(d))
	for _, err := range []error{takeAndRelease(d), locking, d.CheckIdle(), d.EnsureFormat()} {
		require.ErrorIs(t, err, ErrNewer)
	}
	entries, err := os.ReadDir(string(d))
	require.NoError(t, err)
	require.Len(t, entries, 1)
	kept, err := os.ReadFile(d.formatPath())
	require.NoError(t, err)
	require.Equal(t, newer, kept)
}

func TestTheFormatFollowsTheClusterVersionAndNeverFalls(t *testing.T) { // L1
	d := Folder(t.TempDir())
	fileAt := func(v clusterversion.Version) string {
		require.NoError(t, d.FollowVersion(v))
		require.NoError(t, takeAndRelease(d))
		written, err := os.ReadFile(d.formatPath())
		require.NoError(t, err)
		return string(written)
	}

	require.Equal(t, formatOne, fileAt(clusterversion.V2))
	require.Equal(t, formatTwo, fileAt(clusterversion.V3), "0.5.0 must still open the folder")
	require.Contains(t, fileAt(clusterversion.V4), `{"format":3}`)
	require.Contains(t, fileAt(clusterversion.V5), `{"format":4}`)
	require.Contains(t, fileAt(clusterversion.V6), `{"format":5}`)
	require.Contains(t, fileAt(clusterversion.V7), `{"format":6}`)
	require.Contains(t, fileAt(clusterversion.V8), `{"format":7}`, "0.10.0 must still open the folder")
	require.Contains(t, fileAt(clusterversion.V9), `{"format":8}`)
	require.Contains(t, fileAt(clusterversion.V3), `{"format":8}`)
}
