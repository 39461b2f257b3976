// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doubt

import (
	"context"
	"log/slog"
	"os"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/memory"
)

const limit = 6 * time.Hour

// storeWithNode returns a log that has something to protect.
func storeWithNode(t *testing.T) *memory.Store {
	t.Helper()
	s := memory.New(memory.Options{})
	t.Cleanup(func() { assert.NoError(t, s.Close()) })
	key := persistence.Key{Kind: persistence.KindNode, ID: "n1"}
	_, err := s.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: key}}, Put: []persistence.Put{{Key: key, Value: &node.Node{UUID: "n1"}}}})
	require.NoError(t, err)
	return s
}

// keeperAfter returns the keeper of a conductor that last ran some time ago.
func keeperAfter(t *testing.T, s persistence.Store, down time.Duration, alone bool) *Keeper {
	t.Helper()
	folder := datadir.Folder(t.TempDir())
	require.NoError(t, folder.NoteRun(time.Now().Add(-down), 1))
	return NewKeeper(Config{Store: s, Folder: folder, Name: "c1", MaxDowntime: limit, Alone: func() bool { return alone }, Logger: slog.New(slog.DiscardHandler)})
}

func kinds(s persistence.Store) (all []Kind) {
	for _, e := range Read(s).Evidence {
		all = append(all, e.Kind)
	}
	return all
}

func copyNote(t *testing.T, k *Keeper) {
	t.Helper()
	to := t.TempDir()
	require.NoError(t, os.CopyFS(to, os.DirFS(string(k.cfg.Folder))))
	k.cfg.Folder = datadir.Folder(to)
}

func TestTheEvidenceOfAStart(t *testing.T) { // L6
	noted := Start{Noted: true}
	rewind := func(t *testing.T, k *Keeper) { require.NoError(t, k.cfg.Folder.NoteRun(time.Now(), 1000)) }
	lose := func(t *testing.T, k *Keeper) { require.NoError(t, os.Remove(k.cfg.Folder.LastRunFile())) }
	unlimited := func(_ *testing.T, k *Keeper) { k.cfg.MaxDowntime = 0 }
	restart, downtime, doubt := node.Trust{Restarted: 2}, node.Trust{Restarted: 2, Down: 2}, node.Trust{Doubt: true, Restarted: 2, Down: 2, Doubted: 2}
	for name, c := range map[string]struct {
		down     time.Duration
		start    Start
		change   func(*testing.T, *Keeper)
		trust    node.Trust
		evidence []Kind
	}{
		"a restart":                  {time.Second, noted, nil, restart, nil},
		"a power cut":                {time.Hour, noted, nil, downtime, nil},
		"a clock that went back":     {-2 * limit, noted, nil, downtime, nil},
		"a long downtime":            {2 * limit, noted, nil, doubt, []Kind{Downtime}},
		"a downtime without a limit": {2 * limit, noted, unlimited, downtime, nil},
		"a copy":                     {time.Hour, noted, copyNote, doubt, []Kind{Copied}},
		"a log from before the note": {0, Start{}, rewind, doubt, []Kind{Rewound}},
		"no note":                    {2 * limit, noted, lose, downtime, nil},
		"an older version ran since": {2 * limit, Start{}, copyNote, downtime, nil},
		"a running peer":             {2 * limit, Start{Confirmed: true, Noted: true}, copyNote, node.Trust{}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := storeWithNode(t)
			k := keeperAfter(t, s, c.down, true)
			if c.change != nil {
				c.change(t, k)
			}
			require.NoError(t, k.Judge(t.Context(), c.start))
			assert.Equal(t, c.evidence, kinds(s))
			assert.Equal(t, c.trust, keeperAfter(t, s, 0, true).Trust(), "as another conductor sees it")
		})
	}
}

func TestAMemberThatRanRecentlyAnswersForTheDowntime(t *testing.T) {
	for other, want := range map[time.Duration][]Kind{time.Hour: nil, 2 * limit: {Downtime, Downtime}} {
		synctest.Test(t, func(t *testing.T) {
			s := storeWithNode(t)
			late, done := keeperAfter(t, s, other, false), make(chan error)
			go func() {
				time.Sleep(time.Second)
				done <- late.Judge(t.Context(), Start{Noted: true})
			}()
			require.NoError(t, keeperAfter(t, s, 20*limit, false).Judge(t.Context(), Start{Noted: true}))
			require.NoError(t, <-done)
			assert.Equal(t, want, kinds(s))
		})
	}
}

func TestAnIdleConductorStaysCurrentAndAPausedOneDoesNot(t *testing.T) { // L6
	synctest.Test(t, func(t *testing.T) {
		s := storeWithNode(t)
		k := keeperAfter(t, s, 0, true)
		k.cfg.MaxDowntime = 10 * time.Minute
		ctx, cancel := context.WithTimeout(t.Context(), 2*k.cfg.MaxDowntime)
		defer cancel()
		before := s.Applied()
		require.NoError(t, k.Run(ctx))
		last, _ := k.cfg.Folder.LastRun()
		assert.Less(t, time.Since(last.At), noteInterval)
		assert.Equal(t, before, s.Applied())
		assert.Equal(t, node.Trust{}, k.Trust())

		time.Sleep(2 * k.cfg.MaxDowntime) // as a snapshot with memory sees it
		assert.True(t, k.Trust().Doubt)
	})
}

func TestEvidenceCountsAndKeepsTheNoteUntilItIsCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := storeWithNode(t)
		k := keeperAfter(t, s, 2*limit, true)
		s.SetQuorum(false)
		require.Error(t, k.Judge(t.Context(), Start{Noted: true}))
		k.noteRun()
		last, _ := k.cfg.Folder.LastRun()
		assert.Greater(t, time.Since(last.At), limit)
		assert.True(t, k.Trust().Doubt)

		s.SetQuorum(true)
		for i := range 2 * maxEvidence {
			k.Contradicted(&node.Node{Name: strconv.Itoa(i)}, "it runs")
		}
		require.NoError(t, k.flush(t.Context()))
		assert.Len(t, kinds(s), maxEvidence)
		require.NoError(t, Lift(t.Context(), s, "ann"))
		assert.Equal(t, node.Trust{Restarted: 2, Down: 2, Doubted: 2}, k.Trust())
	})
}
