// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"
)

// countedLog counts the reads that reach the files.
type countedLog struct {
	Store
	reads int
}

func (c *countedLog) GetLog(index uint64, l *raft.Log) error {
	c.reads++
	return c.Store.GetLog(index, l)
}

func TestRecentEntriesAreBoundedInNumberAndBytes(t *testing.T) {
	w, err := Open(t.TempDir(), quietRaft())
	require.NoError(t, err)
	defer w.Close()
	files := &countedLog{Store: w}
	r, next := NewRecent(files, 8, 1000), uint64(1)
	kept := func(term uint64, size int) int {
		var batch []*raft.Log
		for i := range uint64(20) {
			batch = append(batch, &raft.Log{Index: next + i, Term: term, Data: make([]byte, size)})
		}
		require.NoError(t, r.StoreLogs(batch))
		files.reads, next = 0, next+20
		for _, want := range batch {
			var got raft.Log
			require.NoError(t, r.GetLog(want.Index, &got))
			require.Equal(t, *want, got)
		}
		return len(batch) - files.reads
	}
	require.Equal(t, 8, kept(1, 10))
	require.Equal(t, 3, kept(1, 300))
	require.Equal(t, 8, kept(1, 10))
	next -= 2
	require.NoError(t, r.DeleteRange(next, next+1))
	require.ErrorIs(t, r.GetLog(next, new(raft.Log)), raft.ErrLogNotFound)
	require.Equal(t, 2, kept(2, 500))
}
