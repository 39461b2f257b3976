// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"bytes"
	"runtime"
	"sync"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func liveHeap() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestCompletedFilesKeepNoBuffers(t *testing.T) {
	const files, size = 16, 600 << 10
	smallSegments(t, size)
	w, err := Open(t.TempDir(), quietRaft())
	require.NoError(t, err)
	defer w.Close()
	before := liveHeap()
	var readers sync.WaitGroup
	for i := uint64(1); i <= files; i++ {
		require.NoError(t, w.StoreLog(&raft.Log{Index: 2*i - 1, Term: 1, Data: []byte{byte(i)}}))
		readers.Go(func() { // while the file is completed
			for range 50 {
				var l raft.Log
				if assert.NoError(t, w.GetLog(2*i-1, &l)) {
					assert.Equal(t, []byte{byte(i)}, l.Data)
				}
			}
		})
		require.NoError(t, w.StoreLog(&raft.Log{Index: 2 * i, Term: 1, Data: bytes.Repeat([]byte{byte(i)}, size)}))
	}
	readers.Wait()
	require.Less(t, liveHeap()-before, int64(files*size/4))
	for i := uint64(1); i <= files; i++ {
		var l raft.Log
		require.NoError(t, w.GetLog(2*i, &l))
		require.Equal(t, size, bytes.Count(l.Data, []byte{byte(i)}))
	}
}
