// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package image

import (
	"crypto/sha256"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestVerifiedFileOutlivesItsSource(t *testing.T) {
	t.Parallel()
	cfg := Config{Dir: t.TempDir(), Folders: []string{t.TempDir()}}
	path, sum := cfg.Folders[0]+"/bios.bin", fmt.Sprintf("%x", sha256.Sum256([]byte("old")))
	c, url := newCache(t, cfg), "file://"+path
	cached := func(checksum string) string {
		img, err := c.CachedFile(t.Context(), url, checksum, time.Minute)
		require.NoError(t, err)
		data, err := os.ReadFile(img.Path)
		require.NoError(t, err)
		return string(data)
	}
	for _, content := range []string{"old", "newer"} {
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		require.Equal(t, "old", cached(sum))
		require.Equal(t, content, cached(""))
	}
	_, err := c.File(t.Context(), url, sum, time.Minute)
	require.ErrorIs(t, err, errChecksum, "a new update checks the source again")

	require.NoError(t, os.Remove(path))
	c.Close()
	c = newCache(t, cfg)
	require.Equal(t, "old", cached(sum))
}

func TestEmptyFileIsRefused(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(dir+"/bios.bin", nil, 0o600))
	_, err := newCache(t, Config{Folders: []string{dir}}).File(t.Context(), "file://"+dir+"/bios.bin", "", time.Minute)
	require.ErrorContains(t, err, "the file is empty")
}
