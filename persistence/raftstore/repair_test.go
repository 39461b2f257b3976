// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/archive"
	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
	"ferrite/persistence/logfile"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/state"
)

// ward is a crowd whose members can ask for a restart.
type ward struct {
	*crowd
	restarts sync.Map // by name: true while one is asked for
	told     atomic.Pointer[persistence.Trouble]
	adjust   func(*raftstore.Config)
}

func newWard(c *crowd) *ward { return &ward{crowd: c, adjust: func(*raftstore.Config) {}} }

func (w *ward) config(name string) raftstore.Config {
	cfg := w.crowd.config(name, name == "c1")
	cfg.Restart = func() { w.restarts.Store(name, true) }
	cfg.Repairing = func(t persistence.Trouble) { w.told.Store(&t) }
	cfg.Exit = func(int) { w.t.Errorf("%s exits:\n%s", name, w.logs) }
	raftstore.SetSecond(&cfg, 100*time.Millisecond)
	w.adjust(&cfg)
	return cfg
}

func (w *ward) start(name string) *raftstore.Store {
	w.t.Helper()
	s, err := raftstore.Open(w.config(name))
	require.NoError(w.t, err, w.logs)
	w.t.Cleanup(func() { _ = s.Close() })
	w.mu.Lock()
	defer w.mu.Unlock()
	w.of[name] = s
	return s
}

// three starts three voters that all hold the history entries 0 to 2.
func (w *ward) three() {
	for _, name := range []string{"c1", "c2", "c3"} {
		w.start(name)
	}
	w.voters("c1", "c2", "c3")
	w.fill(3)
}

func entryKey(i int) persistence.Key {
	return persistence.Key{Kind: persistence.KindHistory, ID: fmt.Sprint("node/", i)}
}

func (w *ward) fill(entries int) {
	w.t.Helper()
	for i := range entries {
		tx := persistence.Tx{If: []persistence.Cond{{Key: entryKey(i)}}, Put: []persistence.Put{{Key: entryKey(i), Value: &node.Entry{Event: strings.Repeat("x", 2000)}}}}
		_, err := w.of["c1"].Commit(w.t.Context(), tx)
		require.NoError(w.t, err)
	}
	w.level()
}

func (w *ward) level() {
	w.t.Helper()
	for _, s := range w.of {
		_, err := s.ReadIndex(w.t.Context())
		require.NoError(w.t, err)
	}
}

func (w *ward) asking() (names []string) {
	for name := range w.restarts.Range {
		names = append(names, name.(string))
	}
	return names
}

// stopAsked waits until a member, and no other, asks for its restart, and stops it.
func (w *ward) stopAsked(name string) {
	w.t.Helper()
	w.eventually(name+" asks for a restart", func() bool { return len(w.asking()) > 0 })
	require.Equal(w.t, []string{name}, w.asking())
	require.Equal(w.t, persistence.DataDamaged, w.of[name].Stats().Trouble.Kind)
	w.leave(name)
	w.restarts.Delete(name)
}

// sound requires that a member has all entries, and that nothing of a repair is left.
func (w *ward) sound(name string, entries int) {
	w.t.Helper()
	s, d := w.of[name], datadir.Folder(w.dirs[name])
	for i := range entries {
		_, ok := s.Get(entryKey(i))
		require.True(w.t, ok, "entry %d", i)
	}
	require.Zero(w.t, s.Stats().Trouble)
	require.NoError(w.t, raftstore.Scrub(w.t, s))
	require.NoFileExists(w.t, d.RepairFile())
	require.NoDirExists(w.t, d.Aside())
}

func (w *ward) id(name string) string { return memberOf(w.t, w.of[name], name).Status.ID }

// inWard runs a test of a ward in memory, on a clock that skips the waits.
func inWard(t *testing.T, test func(*testing.T, *ward)) {
	slow.Test(t, "it opens several stores")
	bubble.Test(t, func(t *testing.T) { test(t, newWard(newMemoryCrowd(t))) })
}

func TestALoneMemberRebuildsALostRecord(t *testing.T) { // L8, L9
	inWard(t, func(t *testing.T, w *ward) {
		s := w.start("c1")
		w.fill(3)
		raftstore.Lose(t, s, entryKey(1))
		var backup bytes.Buffer
		_, err := s.Backup(&backup)
		require.ErrorAs(t, err, new(*state.Mismatch))
		_, err = archive.CheckBackup(&backup, nil, nil)
		require.ErrorContains(t, err, "1 of 3 stored entries are missing")
		w.stopAsked("c1")
		require.Equal(t, uint64(1), w.start("c1").Stats().Repairs)
		w.sound("c1", 3)
	})
}

func TestAStartAndVerifyNoticeALostRecord(t *testing.T) { // L8
	inWard(t, func(t *testing.T, w *ward) {
		s := w.start("c1")
		w.fill(3)
		raftstore.Lose(t, s, entryKey(1))
		w.leave("c1")
		r, err := archive.CheckDir(w.dirs["c1"], nil, nil)
		require.NoError(t, err)
		require.ErrorContains(t, r.Err(), "does not match its digest")
		w.start("c1")
		w.sound("c1", 3)
	})
}

func TestAMemberThatDiffersFromTheMajorityIsReplaced(t *testing.T) { // L9
	for _, name := range []string{"c1", "c3"} { // the leader, and a follower
		inWard(t, func(t *testing.T, w *ward) {
			w.three()
			was := w.id(name)
			raftstore.Lose(t, w.of[name], entryKey(1)) // under an older version, so that its own digest does not show that
			raftstore.ForgetDigest(t, w.of[name])
			w.leave(name)
			s := w.start(name)
			if name == "c1" {
				w.eventually("c1 leads", func() bool {
					_ = w.of["c2"].Members.Yield()
					_ = w.of["c3"].Members.Yield()
					_, _, leads := s.Role()
					return leads || len(w.asking()) > 0
				})
			}
			w.stopAsked(name)
			w.start(name)
			w.sound(name, 3)
			w.voters("c1", "c2", "c3")
			require.NotEqual(t, was, w.id(name))
			time.Sleep(time.Minute)
			require.Empty(t, w.asking())
		})
	}
}

func TestWithoutAMajorityNothingIsRepaired(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		for i, name := range []string{"c2", "c3"} {
			raftstore.Lose(t, w.of[name], entryKey(i))
			raftstore.ForgetDigest(t, w.of[name])
			w.leave(name)
		}
		var both sync.WaitGroup
		both.Go(func() { w.start("c2") })
		both.Go(func() { w.start("c3") })
		both.Wait()
		time.Sleep(time.Minute)
		require.Empty(t, w.asking())
		for _, s := range w.of {
			require.Equal(t, persistence.DataDisputed, s.Stats().Trouble.Kind)
		}
		w.commit(w.of["c1"], putSetting("still", "works", 0))
	})
}

// spoilDigest stands for a mistake in keeping the running digest: it counts a record that the state machine overwrites at once.
func (w *ward) spoilDigest() {
	w.commit(w.of["c1"], putSetting(state.DigestKey.ID, "", 0))
	w.level()
}

func TestAWrongDigestCostsALoneMemberOneRestart(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		s := w.start("c1")
		w.fill(3)
		w.spoilDigest()
		require.Error(t, raftstore.Scrub(t, s))
		w.stopAsked("c1")
		s = w.start("c1")
		require.NoError(t, raftstore.Scrub(t, s))
		require.NoError(t, raftstore.CutLog(s))
		time.Sleep(time.Minute)
		require.Empty(t, w.asking())
		require.Equal(t, persistence.DataDisputed, s.Stats().Trouble.Kind)
	})
}

func TestAWrongDigestStopsNoMember(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		w.spoilDigest()
		for _, s := range w.of {
			_ = raftstore.Scrub(t, s) // the first one's finding may already have settled it for the others
			require.Equal(t, persistence.DataDisputed, s.Stats().Trouble.Kind)
		}
		time.Sleep(time.Minute)
		require.Empty(t, w.asking())
		for _, s := range w.of {
			require.Contains(t, s.Stats().Trouble.Text, "the data is right")
			var backup bytes.Buffer
			_, err := s.Backup(&backup)
			require.NoError(t, err)
			r, err := archive.CheckBackup(&backup, nil, nil)
			require.NoError(t, err)
			require.NoError(t, r.Err())
			require.NoError(t, raftstore.CutLog(s))
		}
		w.leave("c3")
		w.start("c3")
		w.sound("c3", 3)
	})
}

// loseLog stops a member and deletes its newest file of the log.
func (w *ward) loseLog(name string) {
	w.leave(name)
	require.NoError(w.t, os.Remove(datadir.Folder(w.dirs[name]).NewestLog()))
}

// starting starts a member in the background, and returns a function that waits for that.
func (w *ward) starting(name string) (wait func()) {
	var started sync.WaitGroup
	started.Go(func() { w.start(name) })
	return started.Wait
}

func (w *ward) awaitTold(text string) {
	w.t.Helper()
	w.eventually(text, func() bool { told := w.told.Load(); return told != nil && strings.Contains(told.Text, text) })
}

func TestAMemberThatLostEntriesKeepsItsFolderAndDoesNotVote(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		w.leave("c2")
		w.commit(w.of["c1"], putSetting("only on c1 and c3", "value", 0))
		w.level()
		w.leave("c1")
		w.loseLog("c3")
		c2, c3 := w.starting("c2"), w.starting("c3")
		w.awaitTold("to have a leader without this one")
		time.Sleep(time.Minute)
		require.NoDirExists(t, datadir.Folder(w.dirs["c3"]).Aside())
		require.NotContains(t, w.logs.String(), `me=c2 name=c2 here=true`, "c2 would have dropped an acknowledged write")

		w.start("c1")
		c2()
		c3()
		require.Equal(t, "value", settingOf(w.of["c3"], "only on c1 and c3"))
		w.voters("c1", "c2", "c3")
		w.sound("c3", 3)
	})
}

func TestAFounderThatLostItsLogBeginsNoNewOne(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.start("c1")
		w.fill(3)
		w.leave("c1")
		require.NoError(t, os.RemoveAll(datadir.Folder(w.dirs["c1"]).Log()))
		for range 2 {
			_, err := raftstore.Open(w.config("c1"))
			require.ErrorContains(t, err, "restore the newest backup")
		}
		require.DirExists(t, filepath.Join(w.dirs["c1"], "state-1"))
	})
}

// loseState makes the state of a stopped member unreadable.
func (w *ward) loseState(name string) {
	path, err := datadir.Folder(w.dirs[name]).StateInUse()
	require.NoError(w.t, err)
	require.NoError(w.t, os.WriteFile(filepath.Join(path, "MANIFEST"), []byte("not what badger wrote"), 0o600))
}

func TestALogThatLostItsEndDoesNotReplaceALostState(t *testing.T) { // L9
	for name, damage := range map[string]func(w *ward, d datadir.Folder, applied uint64){
		"its file is cut": func(w *ward, d datadir.Folder, _ uint64) {
			require.NoError(w.t, os.Truncate(d.NewestLog(), 4096))
			w.loseState("c1")
		},
		"its end is zeros": func(w *ward, d datadir.Folder, applied uint64) {
			require.NoError(w.t, errors.Join(os.Truncate(d.NewestLog(), 4096), os.Truncate(d.NewestLog(), logfile.SegmentSize), d.NoteRun(time.Now(), applied)))
			w.loseState("c1")
		},
		"log and state are gone": func(w *ward, d datadir.Folder, applied uint64) {
			require.NoError(w.t, errors.Join(os.RemoveAll(d.Log()), os.RemoveAll(filepath.Join(string(d), "state-1")), d.NoteRun(time.Now(), applied)))
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWard(t, func(t *testing.T, w *ward) {
				s, d := w.start("c1"), datadir.Folder(w.dirs["c1"])
				w.fill(5)
				applied := uint64(s.Applied())
				w.leave("c1")
				damage(w, d, applied)
				for range 2 {
					_, err := raftstore.Open(w.config("c1"))
					require.ErrorContains(t, err, "restore the newest backup")
				}
				require.NoDirExists(t, d.Aside())
			})
		})
	}
}

func TestTheLastMemberCanBeRecoveredDuringItsRepair(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		for _, name := range []string{"c2", "c3", "c1"} {
			w.leave(name)
		}
		w.loseState("c1")
		recoverLog := func() error { return archive.Recover(w.dirs["c1"], "c1", slog.New(slog.DiscardHandler)) }
		require.ErrorContains(t, recoverLog(), datadir.StartToRepair)
		s, err := raftstore.Begin(w.config("c1"))
		require.NoError(t, err)
		require.NoError(t, s.Close())

		require.NoError(t, recoverLog())
		w.start("c1")
		w.sound("c1", 3)
	})
}

func TestARepairWaitsForRoom(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		var free atomic.Uint64
		free.Store(1 << 40)
		w.adjust = func(cfg *raftstore.Config) { raftstore.SetFree(cfg, &free) }
		s := w.start("c1")
		w.fill(3)
		w.commitLarge(50)
		require.NoError(t, raftstore.CutLog(s))
		w.leave("c1")
		d := datadir.Folder(w.dirs["c1"])
		require.NoError(t, os.Remove(filepath.Join(w.dirs["c1"], "state-1", "MANIFEST")))

		free.Store(17 << 20)
		started := w.starting("c1")
		w.awaitTold("waits for room")
		time.Sleep(10 * time.Second)
		require.NotEmpty(t, harm.Files(t, filepath.Join(d.Aside(), "state-1"), ".vlog"), "the damaged state must not be deleted to make room")
		free.Store(1 << 40)
		started()
		w.sound("c1", 3)
	})
}

func TestARepairOverASlowLink(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		_, last := w.commitLarge(25)
		require.NoError(t, raftstore.CutLog(w.of["c1"]))
		w.level()
		w.loseLog("c3")
		w.adjust = func(cfg *raftstore.Config) {
			cfg.Net.Listener = &slowLink{Listener: cfg.Net.Listener, bitsPerSecond: 1e6}
		}
		first, err := raftstore.Begin(w.config("c3"))
		require.NoError(t, err)
		time.Sleep(20 * time.Second) // half of the snapshot
		_, votes, _ := first.Role()
		require.False(t, votes)
		require.True(t, first.Stats().Trouble.Disables())
		w.commit(w.of["c1"], putSetting("meanwhile", "works", 0))
		require.NoError(t, first.Close()) // the repair goes on at the next start
		require.DirExists(t, filepath.Join(datadir.Folder(w.dirs["c3"]).Aside(), "state-1"))

		require.Equal(t, last, digestOf(w.start("c3"), "large-24"))
		w.sound("c3", 3)
		w.voters("c1", "c2", "c3")
	})
}

func TestTheOtherFilesAreReplacedWithoutARestart(t *testing.T) { // L9
	inWard(t, func(t *testing.T, w *ward) {
		w.three()
		rng, was := rand.New(rand.NewPCG(1, 2)), w.id("c2")
		for i, pattern := range []string{"wal/*.wal", "wal/wal-meta.db", "snapshots/*/state.bin", "snapshots/*/meta.json", "member.id", "CURRENT", "key.check"} {
			for j, h := range harm.All {
				s := w.of["c2"]
				w.commit(s, putSetting(fmt.Sprint(i, j), "value", 0))
				files, err := filepath.Glob(filepath.Join(w.dirs["c2"], pattern))
				require.NoError(t, err)
				before, what := s.Stats().Repairs, harm.Do(t, files[len(files)-1], h, rng)
				_ = raftstore.Scrub(t, s)
				w.eventually("the end of the repair of "+what, func() bool { return s.Stats().Trouble == persistence.Trouble{} })
				if h.Name != "page of zeros" { // the page may have held zeros
					require.Greater(t, s.Stats().Repairs, before, what)
				}
				w.sound("c2", 3)
			}
			w.leave("c2")
			require.Zero(t, w.start("c2").Stats().Repairs, pattern)
		}
		require.Empty(t, w.asking())
		require.Equal(t, was, w.id("c2"))
	})
}

func TestAnEntryThatDecaysAfterItWasWrittenIsNotReplicated(t *testing.T) { // L8
	inWard(t, func(t *testing.T, w *ward) {
		c1 := w.start("c1")
		w.fill(300)
		raftstore.ForgetRecentEntries(t, c1)
		harm.Decay(t, datadir.Folder(w.dirs["c1"]).NewestLog(), 30_000)
		c2 := w.start("c2")
		w.sound("c2", 300)
		time.Sleep(time.Minute)
		require.Contains(t, w.logs.String(), "its sum is wrong")
		require.Equal(t, c1.Digests()[0].Shared(), c2.Digests()[0].Shared())
		require.Empty(t, w.asking())
	})
}
