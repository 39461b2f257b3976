// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// The bytes are written as badger writes them, through a map, and are not on the disk yet.
func TestACopyHasTheBytesAroundHoles(t *testing.T) {
	const size = 1<<20 + 7
	for name, offsets := range map[string][]int{
		"only a hole":        nil,
		"a hole at the end":  {0, 64<<10 - 1, 64 << 10},
		"a hole at the head": {size - 1},
		"holes between":      {5, 300_000, 700_001, size - 1},
	} {
		t.Run(name, func(t *testing.T) {
			from, to := t.TempDir(), t.TempDir()
			f, err := os.Create(filepath.Join(from, "file"))
			require.NoError(t, err)
			defer f.Close()
			require.NoError(t, f.Truncate(size))
			mapped, err := unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
			require.NoError(t, err)
			defer func() { require.NoError(t, unix.Munmap(mapped)) }()
			want := make([]byte, size)
			for _, at := range offsets {
				mapped[at], want[at] = 1, 1
			}

			require.NoError(t, Copy(from, to))
			got, err := os.ReadFile(filepath.Join(to, "file"))
			require.NoError(t, err)
			require.True(t, bytes.Equal(want, got), "the copy of %d bytes differs", len(got))
		})
	}
}
