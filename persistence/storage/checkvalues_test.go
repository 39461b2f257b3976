// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
)

const pieces, pieceSize = 36, 256 << 10 // more than quickValues

func pieceKey(life, i int) []byte { return fmt.Appendf(nil, "piece %d/%02d", life, i) }

// largeState is a killed database with three value logs of the same layout.
func largeState(t *testing.T) (dir string, logs []string) {
	t.Helper()
	live := t.TempDir()
	for life := range 3 {
		b, err := Open(live, quiet)
		require.NoError(t, err)
		tx := b.Begin()
		for i := range pieces {
			require.NoError(t, tx.Set(pieceKey(life, i), bytes.Repeat([]byte{byte('a' + life)}, pieceSize)))
		}
		require.NoError(t, tx.Commit())
		if life == 2 {
			dir = harm.Copy(t, live)
		}
		require.NoError(t, b.Close())
	}
	logs = harm.Files(t, dir, ".vlog")
	require.Len(t, logs, 3)
	return dir, logs
}

func requireDamaged(t *testing.T, file string, err error) {
	t.Helper()
	var damage *datadir.Damage
	require.ErrorAs(t, err, &damage)
	require.Equal(t, file, damage.File)
}

// flipPiece damages the piece in the middle of a value log, or repairs it.
func flipPiece(t *testing.T, file string) {
	t.Helper()
	harm.Decay(t, file, pieces/2*pieceSize+pieceSize/2)
}

func TestAnOlderValueIsCheckedWhenItIsRead(t *testing.T) {
	dir, logs := largeState(t)
	flipPiece(t, logs[1])
	_, err := Open(dir, quiet)
	requireDamaged(t, logs[1], err)

	b, err := OpenQuickly(dir, quiet)
	require.NoError(t, err, "it must not read that file")
	v := b.View()
	whole := 0
	for i := range pieces {
		value, err := v.Get(pieceKey(1, i))
		if err != nil {
			requireDamaged(t, logs[1], err)
			continue
		}
		require.True(t, bytes.Equal(bytes.Repeat([]byte{'b'}, pieceSize), value))
		whole++
	}
	require.Equal(t, pieces-1, whole)
	v.Close()
	r := NewRewritable(b, quiet)
	err = r.Rewrite(t.Context(), Target{Dir: filepath.Join(t.TempDir(), "next"), Copied: func(uint64) error { return nil }})
	requireDamaged(t, logs[1], err)
	require.NoError(t, r.Close())

	_, err = OpenQuickly(dir, quiet)
	requireDamaged(t, logs[1], err)
	flipPiece(t, logs[1])
	b, err = OpenQuickly(dir, quiet)
	require.NoError(t, err)
	require.NoError(t, b.Close())
	require.False(t, suspect(dir), "the next start is quick again")
}

func TestAQuickOpenRefusesWhatNoReadWouldReport(t *testing.T) {
	dir, logs := largeState(t)
	refused := func(file string) {
		t.Helper()
		_, err := OpenQuickly(dir, quiet)
		requireDamaged(t, file, err)
	}
	flipPiece(t, logs[2]) // badger would truncate it there
	refused(logs[2])
	flipPiece(t, logs[2])

	other, err := os.ReadFile(logs[0])
	require.NoError(t, err)
	own, err := os.ReadFile(logs[1])
	require.NoError(t, err)
	for _, data := range [][]byte{other, own[:len(own)-1], nil} {
		require.NoError(t, os.WriteFile(logs[1], data, 0o600))
		refused(logs[1])
	}
	require.NoError(t, os.Remove(logs[1]))
	refused(logs[1])
}

// A mapped file that was cut faults like one with a sector that the disk cannot read.
func TestAFaultInAValueLogMakesTheNextStartCheckAll(t *testing.T) {
	dir := t.TempDir()
	b, err := OpenQuickly(dir, quiet)
	require.NoError(t, err)
	tx := b.Begin()
	require.NoError(t, tx.Set(pieceKey(0, 0), make([]byte, pieceSize)))
	require.NoError(t, tx.Commit())
	require.NoError(t, os.Truncate(harm.Files(t, dir, ".vlog")[0], 0))
	_, err = b.View().Get(pieceKey(0, 0))
	requireDamaged(t, dir, err)
	require.True(t, suspect(dir))
	closeStuck(t, b) // the read has left a lock held
}
