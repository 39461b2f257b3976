// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/stretchr/testify/require"
)

func TestAnAppendSaysWhyTheNextFileCannotBeMade(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "wal")
	require.NoError(t, os.Mkdir(dir, 0o700))
	log, err := Open(dir, quietRaft())
	require.NoError(t, err)
	defer log.Close()
	require.NoError(t, log.StoreLog(&raft.Log{Index: 1})) // the first write syncs the folder
	require.NoError(t, os.Rename(dir, dir+".away"))       // the open file still takes writes

	const fit = 8
	data := make([]byte, min(SegmentSize, wal.DefaultSegmentSize)/fit)
	for i := range uint64(fit) {
		require.NoError(t, log.StoreLog(&raft.Log{Index: i + 2, Data: data}))
	}
	require.ErrorIs(t, log.StoreLog(&raft.Log{Index: fit + 2}), fs.ErrNotExist)
}
