// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
)

// tabled is a database whose pairs are in tables, some of them in two versions.
type tabled struct {
	*Badger
	want  map[string]string
	found chan error
}

func smallKey(i int) string { return fmt.Sprintf("key %06d", i) }

// write sets a range of keys to values that do not compress.
func (d *tabled) write(t *testing.T, from, to int, rng *rand.Rand) {
	t.Helper()
	batch := d.Batch()
	for i := from; i < to; i++ {
		value := make([]byte, inline-1)
		for j := range value {
			value[j] = byte(rng.Uint32())
		}
		d.want[smallKey(i)] = string(value)
		require.NoError(t, batch.Set([]byte(smallKey(i)), value))
	}
	require.NoError(t, batch.Flush())
}

func (d *tabled) open(t *testing.T, dir string) {
	t.Helper()
	var err error
	d.Badger, err = Open(dir, quiet)
	require.NoError(t, err)
	d.found = make(chan error, 1)
	found := d.found
	d.OnDamage(func(err error) {
		select {
		case found <- err:
		default:
		}
	})
}

// newTabled makes that many tables: each close writes one.
func newTabled(t *testing.T, tables, keys int) *tabled {
	t.Helper()
	d, dir, rng := &tabled{want: map[string]string{}}, t.TempDir(), rand.New(rand.NewPCG(1, 2))
	for range tables {
		d.open(t, dir)
		d.write(t, 0, keys, rng)
		require.NoError(t, d.Close())
	}
	d.open(t, dir)
	t.Cleanup(func() { _ = d.Close() })
	return d
}

// readAll reads every key alone and in a scan. Each read gives the right value or an error.
func (d *tabled) readAll(t *testing.T, what string) (failed bool) {
	t.Helper()
	v := d.View()
	defer v.Close()
	for key, want := range d.want {
		got, err := v.Get([]byte(key))
		if err != nil {
			require.ErrorAs(t, err, new(*datadir.Damage), what)
			failed = true
			continue
		}
		require.True(t, want == string(got), "%s: %s has another value", what, key) //nolint:testifylint // the values are long
	}
	seen := 0
	err := v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		got, err := value()
		require.True(t, err != nil || d.want[string(key)] == string(got), "%s: %s has another value", what, key)
		seen++
		return true, err
	})
	if err == nil {
		require.Len(t, d.want, seen, what)
	}
	return failed || err != nil
}

func TestADamagedTableIsNeverReadAsOtherData(t *testing.T) {
	slow.Costly(t)
	rng, failures := rand.New(rand.NewPCG(3, 4)), 0
	sound := newTabled(t, 2, 300)
	for round := range 24 {
		d := &tabled{want: sound.want}
		d.open(t, harm.Copy(t, sound.dir))
		files := harm.Files(t, d.dir, ".sst")
		what := harm.Do(t, files[len(files)-1], harm.All[round%len(harm.All)], rng)
		if d.readAll(t, what) {
			failures++
			require.Len(t, d.found, 1, what)
		}
		require.ErrorAs(t, NewRewritable(d.Badger, quiet).Scrub(func(int) error { return nil }), new(*datadir.Damage), what)
		require.NoError(t, d.Close())
	}
	require.Greater(t, failures, 12)
}

func TestADamagedBloomFilterHidesNoKey(t *testing.T) {
	d := newTabled(t, 1, 3000)
	file := harm.Files(t, d.dir, ".sst")[0]
	data, err := os.ReadFile(file)
	require.NoError(t, err)
	index, at, _, err := findIndex(data)
	require.NoError(t, err)
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	require.NoError(t, err)
	defer f.Close()
	_, err = f.WriteAt(make([]byte, len(index)), int64(at))
	require.NoError(t, err)
	require.False(t, d.readAll(t, "no index"))
}

func TestACompactionDropsNothingOfADamagedTable(t *testing.T) {
	slow.Costly(t)
	d := newTabled(t, 4, 500) // the fifth table begins a compaction
	file := harm.Files(t, d.dir, ".sst")[3]
	harm.Decay(t, file, 100_000)
	d.write(t, 500, 16_000, rand.New(rand.NewPCG(5, 6)))
	require.True(t, testwait.Poll(testwait.Timeout, func() bool { return len(d.found) > 0 }), "no compaction has met the damage")
	requireDamaged(t, file, <-d.found)
	harm.Decay(t, file, 100_000)
	require.False(t, d.readAll(t, "repaired"))
	closeStuck(t, d.Badger)
}

// closeStuck closes a database of which damage has stopped a part. The close must not wait for that part, and must write no table after
// it has returned, because the caller may delete the folder then.
func closeStuck(t *testing.T, b *Badger) {
	t.Helper()
	tables := func() []string {
		names, _ := filepath.Glob(filepath.Join(b.dir, "*.sst")) // the pattern is valid
		return names
	}
	require.NoError(t, b.Close())
	before := tables()
	require.False(t, testwait.Poll(200*time.Millisecond, func() bool { return !slices.Equal(before, tables()) }), "a table was written after the close")
}

func TestACopyOfADamagedTableFails(t *testing.T) {
	d := newTabled(t, 1, 500)
	file := harm.Files(t, d.dir, ".sst")[0]
	harm.Decay(t, file, 100_000)
	err := NewRewritable(d.Badger, quiet).Rewrite(t.Context(), Target{Dir: filepath.Join(t.TempDir(), "next"), Copied: func(uint64) error { return nil }})
	requireDamaged(t, file, err)
}

func TestACommitIntoACutFileFails(t *testing.T) {
	for _, suffix := range []string{".mem", ".vlog", discardName} {
		d := newTabled(t, 0, 0)
		d.write(t, 0, 1, rand.New(rand.NewPCG(1, 2)))
		file := harm.Files(t, d.dir, suffix)[0]
		info, err := os.Stat(file)
		require.NoError(t, err)
		require.NoError(t, os.Truncate(file, 0))
		tx := d.Begin()
		require.NoError(t, tx.Set([]byte("key"), make([]byte, 2*inline)))
		requireDamaged(t, file, tx.Commit())
		require.NoError(t, os.Truncate(file, info.Size())) // so that it can be closed
	}
}

func TestAScrubFindsDamageInEveryFile(t *testing.T) {
	slow.Test(t, "it makes twenty databases")
	rng := rand.New(rand.NewPCG(7, 8))
	for _, suffix := range []string{".sst", "01.vlog", "02.vlog", ".mem", manifestName} {
		for _, h := range harm.All {
			d, dir := &tabled{want: map[string]string{}}, t.TempDir()
			for life := range 2 {
				d.open(t, dir)
				for i := range 20 {
					tx := d.Begin()
					require.NoError(t, tx.Set(pieceKey(life, i), fmt.Appendf(nil, "%02000d", i)))
					require.NoError(t, tx.Commit())
				}
				if life == 0 {
					require.NoError(t, d.Close())
				}
			}
			r, read := NewRewritable(d.Badger, quiet), 0
			pace := func(n int) error { read += n; return nil }
			require.NoError(t, r.Scrub(pace))
			require.Greater(t, read, 2*20*2000)
			file := harm.Files(t, dir, suffix)[0]
			what := harm.Do(t, file, h, rng)
			require.ErrorAs(t, r.Scrub(pace), new(*datadir.Damage), what)
			require.Len(t, d.found, 1, what)
			_ = d.Close() // it may miss a file
		}
	}
}
