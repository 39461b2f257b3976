// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"crypto/rand"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
	"ferrite/persistence/storage"
)

// SnapshotAndCutLater takes a snapshot, and returns a function that drops the entries that it covers.
func SnapshotAndCutLater(t *testing.T, s *Store) (cut func()) {
	require.NoError(t, s.raft.Snapshot().Error())
	return func() { require.NoError(t, s.logs.DeleteRange(0, s.compactor.newestSnapshot().Index)) }
}

// churn rewrites one record until about that many megabytes have gone through the log, and returns its last value.
func churn(t *testing.T, s *Store, megabytes int) (last []byte) {
	t.Helper()
	k := persistence.Key{Kind: persistence.KindSetting, ID: "large"}
	for i := range megabytes * 3 {
		r, _ := s.Get(k)
		last = []byte(strings.Repeat(string(rune('a'+i%26)), 1<<20/3))
		_, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: k, Rev: r.Rev}}, Put: []persistence.Put{{Key: k, Value: last}}})
		require.NoError(t, err)
	}
	return last
}

// The disk has no room for the history of one record, only for the record.
func TestOneRecordDoesNotFillASmallDisk(t *testing.T) {
	slow.Costly(t)
	cfg := raftConfigIn(t.TempDir())
	var room atomic.Uint64
	room.Store(1 << 40)
	cfg.free = func(string) (uint64, error) { return room.Load(), nil }
	cfg.second, cfg.MinFree = 50*time.Millisecond, leastFree
	s := openRaft(t, cfg)
	room.Store(leastFree + 1)
	want := churn(t, s, 56)
	testwait.Until(t, "the space to come back", func() bool { u := s.diskUse(); return u.Log < 41<<20 && u.State < 20<<20 })

	steps := map[string]bool{}
	done, err := s.Compact(t.Context(), func(step string, _, _ uint64) { steps[step] = true })
	require.NoError(t, err)
	assert.Len(t, steps, 2)
	assert.Less(t, done.After.State+done.After.Snapshots, uint64(4<<20))
	shutRaft(t, s)
	r, _ := openRaft(t, cfg).Get(persistence.Key{Kind: persistence.KindSetting, ID: "large"})
	assert.Equal(t, want, r.Value)
}

func TestAllowancesBoundTheFolder(t *testing.T) {
	for _, live := range []uint64{0, 1 << 20, 300 << 20, 10 << 30} {
		may := resting(live)
		assert.LessOrEqual(t, may.log+(live+may.snapshot)+(live+may.state), live*9/4+128<<20)
		assert.Greater(t, may.log-may.keep, uint64(2*logfile.SegmentSize), "a cut keeps whole files")
		may = busy(live)
		assert.Greater(t, may.log-may.keep, live/2+64<<20, "the log between two snapshots")
	}
}

func TestAFolderIsAtRestOnlyAfterChangesHaveStopped(t *testing.T) {
	c := newCompactor(&Store{cfg: Config{second: time.Second}})
	now, applied := time.Now(), node.Rev(5)
	after := func(seconds time.Duration, entries node.Rev) bool {
		now, applied = now.Add(seconds*time.Second), applied+entries
		return c.atRest(applied, now)
	}
	assert.False(t, after(0, 0), "at the start")
	for range 10 * reviewEvery {
		require.False(t, after(1, 3), "a fleet that is being filled would be copied again and again")
	}
	assert.False(t, after(1, 1000))
	assert.False(t, after(reviewEvery-1, 10))
	assert.True(t, after(2, 10))
}

func TestALogThatCannotBeCutAsksForNoSnapshot(t *testing.T) {
	c := newCompactor(&Store{dir: datadir.Folder(t.TempDir())})
	c.snaps = raft.NewInmemSnapshotStore()
	require.NoError(t, os.MkdirAll(c.s.dir.Log(), 0o700))
	write := func(base, size int) {
		data := make([]byte, size)
		_, _ = rand.Read(data)
		require.NoError(t, os.WriteFile(filepath.Join(c.s.dir.Log(), fmt.Sprintf("%020d-0%s", base, datadir.LogSuffix)), data, 0o600))
	}
	may := allowance{log: 80 << 10, keep: 32 << 10}
	write(100, 200<<10)
	for _, newest := range []int{10 << 10, 20 << 10} { // it grows where the disk allocates nothing ahead
		write(200, newest)
		require.False(t, c.logExceeds(may))
	}
	require.True(t, c.logExceeds(allowance{}), "a manual compaction")
	write(1, 10<<10)
	require.True(t, c.logExceeds(may))
}

// Less was written than a busy folder may keep.
func TestAFolderAtRestGivesBackItsHistory(t *testing.T) {
	slow.Test(t, "it writes 200 MB")
	cfg := raftConfigIn(t.TempDir())
	cfg.second = 20 * time.Millisecond
	s := openRaft(t, cfg)
	churn(t, s, 100)
	testwait.Until(t, "the space to come back", func() bool { u := s.diskUse(); return u.Log < 81<<20 && u.State < 40<<20 })
}

func TestLargeDataStartsCompactionEarlierButRefusesNoWrites(t *testing.T) {
	s := &Store{minFree: leastFree}
	s.compactor = newCompactor(s)
	for _, live := range []uint64{0, 300 << 20, 3 << 30} {
		s.compactor.live.Store(live)
		assert.Equal(t, uint64(leastFree), s.watermark())
		may := tight(live)
		assert.Greater(t, s.compactor.tightBelow()-may.log-may.state, max(s.watermark(), live+copyRoom), "free when a compaction is due")
	}
}

func TestAFullDiskRefusesCommandsButNoMembership(t *testing.T) {
	cfg := raftConfigIn(t.TempDir())
	cfg.free = func(string) (uint64, error) { return 1 << 20, nil }
	w, err := logfile.Open(cfg.Dir, logfile.NewLogger(slog.New(slog.DiscardHandler)))
	require.NoError(t, err)
	defer w.Close()
	l := &roomyLog{Store: w, s: &Store{cfg: cfg}}
	data := make([]byte, 2*tinyAppend)
	require.ErrorIs(t, l.StoreLog(&raft.Log{Index: 1, Type: raft.LogCommand, Data: data}), storage.ErrNoRoom)
	require.NoError(t, l.StoreLog(&raft.Log{Index: 1, Type: raft.LogConfiguration, Data: data}))
}
