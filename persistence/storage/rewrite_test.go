// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
)

func openQuietly(t *testing.T, dir string) *Badger {
	t.Helper()
	b, err := Open(dir, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return b
}

func pairsOf(t *testing.T, v View) map[string]string {
	t.Helper()
	defer v.Close()
	out := map[string]string{}
	require.NoError(t, v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		out[string(key)] = string(data)
		return true, err
	}))
	return out
}

func TestRewriteKeepsWhatChangesMeanwhile(t *testing.T) {
	root := t.TempDir()
	old, next := filepath.Join(root, "1"), filepath.Join(root, "2")
	r := NewRewritable(openQuietly(t, old), slog.New(slog.DiscardHandler))
	defer r.Close()
	want := map[string]string{}
	write := func(key string, value []byte) {
		tx := r.Begin()
		defer tx.Discard()
		if value == nil {
			delete(want, key)
			require.NoError(t, tx.Del([]byte(key)))
		} else {
			want[key] = string(value)
			require.NoError(t, tx.Set([]byte(key), value))
		}
		require.NoError(t, tx.Commit())
	}
	for i := range 32 {
		write(fmt.Sprint("key ", i%4), bytes.Repeat([]byte{byte(i)}, 400<<10))
	}
	write("last", []byte("1"))
	same := func(v View) { t.Helper(); assert.True(t, maps.Equal(want, pairsOf(t, v)), "the pairs differ") }

	refused := errors.New("refused")
	to := Target{Dir: next, Last: []byte("last"), Copied: func(uint64) error { return nil }, Publish: func() error { return refused }}
	require.ErrorIs(t, r.Rewrite(t.Context(), to), refused)
	assert.NoDirExists(t, next)
	same(r.View())

	var killed string
	to.Copied = func(uint64) error {
		write("key 0", nil)
		write("key 1", []byte("changed"))
		write("empty", []byte{})
		write("last", []byte("2"))
		return nil
	}
	to.Publish = func() error { killed = harm.Copy(t, next); return nil }
	require.NoError(t, r.Rewrite(t.Context(), to))
	assert.Equal(t, "changed", want["key 1"])
	same(r.View())
	b := openQuietly(t, killed)
	defer b.Close()
	same(b.View())
	r.retiring.Wait()
	assert.NoDirExists(t, old)
	assert.Less(t, datadir.Allocated(next), uint64(4<<20), "of 12 MB")
	assert.InDelta(t, 800<<10, r.Live(), 1<<10)
}

func TestACommitOnAFullDiskWaitsForRoom(t *testing.T) {
	b := openQuietly(t, t.TempDir())
	defer b.Close()
	var looks, fullFor atomic.Int32
	b.free = func(string) (uint64, error) {
		if looks.Add(1) <= fullFor.Load() {
			return 0, nil
		}
		return 1 << 30, nil
	}
	commit := func(key string, full int32) error {
		looks.Store(0)
		fullFor.Store(full)
		tx := b.Begin()
		defer tx.Discard()
		return errors.Join(tx.Set([]byte(key), []byte("x")), tx.Commit())
	}
	require.ErrorIs(t, commit("refused", 1), ErrNoRoom)
	stop := make(chan struct{})
	b.WaitForRoom(stop)
	require.NoError(t, commit("waited", 1))
	close(stop)
	require.ErrorIs(t, commit("stopped", 1), ErrNoRoom)
	assert.Equal(t, map[string]string{"waited": "x"}, pairsOf(t, b.View()))
}

// A copy has checksums of its own, so nothing could find the damage afterwards.
func TestRewriteRefusesADamagedState(t *testing.T) {
	for name, c := range map[string]struct {
		file string
		at   int64
	}{
		"a large value":       {"000001.vlog", 1000},
		"a block of a table":  {"000001.sst", 0},
		"a pair in the table": {"000001.sst", 30},
	} {
		t.Run(name, func(t *testing.T) {
			old, next := t.TempDir(), filepath.Join(t.TempDir(), "next")
			b := openQuietly(t, old)
			pairs := b.Batch()
			for i := range 200 {
				require.NoError(t, pairs.Set(fmt.Append(nil, "key ", i), fmt.Appendf(nil, "%0200d", i)))
			}
			require.NoError(t, errors.Join(pairs.Set([]byte("large"), make([]byte, 4<<10)), pairs.Flush(), b.Close()))
			r := NewRewritable(openQuietly(t, old), slog.New(slog.DiscardHandler))
			defer r.Close()
			f, err := os.OpenFile(filepath.Join(old, c.file), os.O_WRONLY, 0)
			require.NoError(t, err)
			_, err = f.WriteAt([]byte{1, 2, 3}, c.at)
			require.NoError(t, errors.Join(err, f.Close()))

			to := Target{Dir: next, Last: []byte("last"), Copied: func(uint64) error { return nil }, Publish: func() error { return nil }}
			require.Error(t, r.Rewrite(t.Context(), to))
			assert.Equal(t, old, r.Dir())
			assert.NoDirExists(t, next)
		})
	}
}
