// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"runtime/pprof"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dgraph-io/badger/v4"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestBadgerIsTheVersionWhosePrivateMethodsWereChecked(t *testing.T) {
	pc := reflect.ValueOf(badger.Open).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	require.Contains(t, file, "/badger/v4@v4.9.6/", `Read the new version's source before you change the version here. compactors.go assumes that:
  - DB.stopCompactions and DB.startCompactions take and return nothing;
  - the compactors may be stopped twice, as Close and DropAll do after a pause;
  - badger does not start or stop them by itself while the database is in use;
  - needsCompaction matches the choice of a level in runCompactor.
internals.go and guard.go assume that:
  - Table.block asks the block cache before it reads a block, with the numbers of table and block as the key;
  - no block is read, and no table is deleted, under the lock of a level;
  - only a commit begins a new memory table or value log.`)
}

func TestPausedCompactorsDoNotHoldUpARemovalOnAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, err := Open(t.TempDir(), slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		batch := b.Batch()
		require.NoError(t, batch.Set([]byte("key"), []byte("value")))
		require.NoError(t, batch.Flush())
		time.Sleep(3 * pauseAfter)
		b.free = func(string) (uint64, error) { return 0, nil }
		require.NoError(t, b.Remove())
		require.NoDirExists(t, b.dir)
	})
}

func TestCompactorsPauseWhileIdleAndResumeForWrites(t *testing.T) {
	slow.Costly(t)
	// Goroutines inherit the label, which tells them from those of other tests.
	pprof.SetGoroutineLabels(pprof.WithLabels(t.Context(), pprof.Labels("test", t.Name())))
	synctest.Test(t, func(t *testing.T) {
		running := func() (n int) {
			synctest.Wait()
			var dump strings.Builder
			require.NoError(t, pprof.Lookup("goroutine").WriteTo(&dump, 1))
			for stack := range strings.SplitSeq(dump.String(), "\n\n") {
				if strings.Contains(stack, `"`+t.Name()+`"`) && strings.Contains(stack, "runCompactor") {
					n++
				}
			}
			return n
		}
		b, err := Open(t.TempDir(), slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		defer func() { require.NoError(t, b.Close()) }()
		require.Positive(t, running())
		time.Sleep(2 * pauseAfter)
		require.Zero(t, running())

		batch, value := b.Batch(), bytes.Repeat([]byte("x"), inline-1)
		for i := range 90_000 { // more than the five tables at which level 0 is compacted
			require.NoError(t, batch.Set(fmt.Append(nil, i%5000), value))
		}
		require.NoError(t, batch.Flush())
		require.Positive(t, running())
		time.Sleep(3 * pauseAfter)
		require.Zero(t, running())
		levels := b.db.Levels()
		require.Positive(t, levels[len(levels)-1].NumTables, "nothing was compacted")
	})
}
