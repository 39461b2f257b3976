// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package storage

import (
	"bytes"
	"fmt"
	"log/slog"
	"runtime/pprof"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestCompactorsPauseWhileIdleAndResumeForWrites(t *testing.T) {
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

		batch, value := b.Batch(), bytes.Repeat([]byte("x"), inline-100)
		for i := range 30_000 { // more than the five tables at which level 0 is compacted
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
