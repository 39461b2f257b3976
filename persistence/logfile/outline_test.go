// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logfile

import (
	"bytes"
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
)

// mixedLog is a closed log of several files, with many terms and types, whose end was replaced once.
func mixedLog(t *testing.T) (dir string, want []raft.Log) {
	t.Helper()
	smallSegments(t, 24<<10)
	dir = t.TempDir()
	w, err := Open(dir, quietRaft())
	require.NoError(t, err)
	add := func(n int, term uint64) {
		var batch []*raft.Log
		for i := range n {
			l := raft.Log{Index: uint64(len(want) + 1), Term: term + uint64(i/7), Data: bytes.Repeat(fmt.Appendf(nil, "%d;", len(want)), 400)}
			if len(want)%11 == 3 {
				l.Type = raft.LogConfiguration
			}
			want, batch = append(want, l), append(batch, &l)
		}
		require.NoError(t, w.StoreLogs(batch))
	}
	for i := range uint64(5) {
		add(10, 1+2*i)
	}
	require.NoError(t, w.DeleteRange(46, 50))
	want = want[:45]
	for i := range uint64(4) {
		add(10, 20+2*i)
	}
	require.NoError(t, w.Close())
	return dir, want
}

func requireDamaged(t *testing.T, file string, err error) {
	t.Helper()
	var damage *datadir.Damage
	require.ErrorAs(t, err, &damage)
	require.Equal(t, file, damage.File)
}

func TestOutlinesAnswerForAppliedEntries(t *testing.T) {
	dir, want := mixedLog(t)
	for _, lost := range []bool{false, true} {
		if lost {
			harm.Decay(t, harm.Files(t, dir, outlineSuffix)[0], 300)
			require.NoError(t, os.Remove(harm.Files(t, dir, outlineSuffix)[1]))
		}
		w, err := OpenQuickly(dir, quietRaft())
		require.NoError(t, err)
		require.Equal(t, !lost, w.files[0].unread.Load())
		files, applied := &countedLog{Store: w}, uint64(len(want)-2)
		store := w.Outlined(files, applied)
		for _, l := range want {
			if l.Type == raft.LogCommand && l.Index <= applied {
				l.Data = []byte{}
			}
			var got raft.Log
			require.NoError(t, store.GetLog(l.Index, &got))
			require.Equal(t, l, got)
		}
		require.Equal(t, 2, files.reads)
		require.NoError(t, w.Close())
	}
}

func TestAnOutlinedFileIsCheckedBeforeItsFirstEntryIsUsed(t *testing.T) {
	dir, want := mixedLog(t)
	file := harm.Files(t, dir, datadir.LogSuffix)[1]
	harm.Decay(t, file, 300)
	_, err := Open(dir, quietRaft())
	requireDamaged(t, file, err)

	w, err := OpenQuickly(dir, quietRaft())
	require.NoError(t, err, "it must not read that file")
	var failed error
	var got raft.Log
	logs, last := FailStop{Store: w, Fail: func(err error) { failed = err }}, w.files[1].last()
	require.NoError(t, logs.GetLog(1, &got))
	require.Equal(t, want[0], got)
	require.NoError(t, w.CheckFrom(last+1))
	requireDamaged(t, file, w.CheckFrom(last))
	requireDamaged(t, file, logs.GetLog(last, &got))
	requireDamaged(t, file, failed)
	require.NoError(t, w.Close())

	_, err = OpenQuickly(dir, quietRaft())
	requireDamaged(t, file, err)
}

func TestAFileThatWasWrittenToIsCheckedAtOnce(t *testing.T) {
	dir, _ := mixedLog(t)
	file := harm.Files(t, dir, datadir.LogSuffix)[1]
	harm.Decay(t, file, 300)
	require.NoError(t, os.Chtimes(file, time.Time{}, time.Now().Add(time.Minute)))
	_, err := OpenQuickly(dir, quietRaft())
	requireDamaged(t, file, err)
}

func TestOutlinesGoWithTheirFiles(t *testing.T) {
	dir, _ := mixedLog(t)
	w, err := OpenQuickly(dir, quietRaft())
	require.NoError(t, err)
	defer w.Close()
	before, last := harm.Files(t, dir, outlineSuffix), w.files[0].last()
	require.NoError(t, w.DeleteRange(0, last))
	require.NoFileExists(t, before[0])
	require.FileExists(t, before[1])
	require.ErrorIs(t, w.Outlined(w, last).GetLog(last, new(raft.Log)), raft.ErrLogNotFound)
}

type unreadableLog struct {
	Store
	cause error
}

func (unreadableLog) FirstIndex() (uint64, error) { return 1, nil }

func (l unreadableLog) GetLog(uint64, *raft.Log) error {
	return &os.PathError{Op: "read", Path: "a.wal", Err: l.cause}
}

func TestAnUnreadableSectorEndsTheProcessButALackOfDescriptorsDoesNot(t *testing.T) {
	for cause, want := range map[syscall.Errno]bool{syscall.EIO: true, syscall.EMFILE: false} {
		failed := false
		logs := FailStop{Store: unreadableLog{cause: cause}, Fail: func(error) { failed = true }}
		require.ErrorIs(t, logs.GetLog(1, new(raft.Log)), cause)
		require.Equal(t, want, failed, cause)
	}
}
