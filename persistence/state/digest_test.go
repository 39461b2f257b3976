// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/storage"
)

// measured requires that the running digest is that of the storage, and returns it.
func (l ledgerTest) measured() DigestAt {
	l.t.Helper()
	m, err := l.Measurer()(func(int) error { return nil })
	require.NoError(l.t, err)
	require.True(l.t, m.Checked())
	require.NoError(l.t, m.Err())
	all := l.Digests()
	require.Equal(l.t, m.Found, all[len(all)-1])
	return m.Found
}

func (l ledgerTest) addHistory(from, to int) {
	for ; from < to; from += 500 {
		tx := persistence.Tx{If: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: "none"}}}}
		for i := from; i < min(from+500, to); i++ {
			tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindHistory, ID: fmt.Sprint("n/", i)}, Value: &node.Entry{Event: "made"}})
		}
		require.NoError(l.t, l.commit(tx))
	}
}

func TestTheDigestFollowsADeletionInSeveralTransactions(t *testing.T) { // L8
	l := newLedgerTest(t, onBadger(t))
	before := l.measured()
	l.addHistory(0, 2*prefixChunk+100)
	require.NotEqual(t, before.Digest, l.measured().Digest)
	require.NoError(t, l.commit(persistence.Tx{
		If: []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindNode, ID: "none"}}}, DelPrefix: []persistence.Key{{Kind: persistence.KindHistory, ID: "n/"}},
	}))
	require.Equal(t, before.Digest, l.measured().Digest)
}

func TestTheDigestFollowsAResealedRecord(t *testing.T) { // L8
	l := newLedgerTest(t, storage.NewTree())
	k := persistence.Key{Kind: persistence.KindNode, ID: "n"}
	n := &node.Node{UUID: "n", DriverInfo: map[string]any{"ipmi_password": "secret"}}
	require.NoError(t, l.commit(persistence.Tx{If: []persistence.Cond{{Key: k}}, Put: []persistence.Put{{Key: k, Value: n}}}))
	before := l.measured()
	e, _, err := l.ResealEntry([]persistence.Key{k})
	require.NoError(t, err)
	require.NoError(t, l.apply(e))
	require.NotEqual(t, before.Digest, l.measured().Digest)
	require.NoError(t, l.commit(persistence.Tx{If: []persistence.Cond{{Key: k, Rev: before.Rev}}, Del: []persistence.Key{k}}))
	l.measured()
}

func TestAStaleDigestIsComputedAgain(t *testing.T) { // L8
	tree := storage.NewTree()
	l := newLedgerTest(t, tree)
	stale := l.measured()
	l.addHistory(0, 10)
	want := l.measured()
	tx := tree.Begin()
	require.NoError(t, MarkComplete(tx, stale))
	require.NoError(t, markApplied(tx, want.Rev)) // an older version has gone on from there
	_, err := l.Backup(io.Discard)
	require.NoError(t, err)

	loaded, err := l.Load(tree)
	require.NoError(t, err)
	require.NoError(t, loaded.Check())
	require.Equal(t, want.Digest, loaded.digest)
}

func TestMembersInBatchesOfAnySizeHaveTheSameCheckpoints(t *testing.T) { // L8
	one, all := newLedgerTest(t, storage.NewTree()), newLedgerTest(t, storage.NewTree())
	var batch []LogEntry
	for rev := one.Applied() + 1; rev < 3*checkpointEvery; rev += 7 { // raft's own entries leave gaps
		e, err := one.Prepare(persistence.Tx{Events: []persistence.Event{{Subject: "s"}}})
		require.NoError(t, err)
		batch = append(batch, LogEntry{Rev: rev, Data: e.Encode()})
		one.Apply(batch[len(batch)-1:])
	}
	all.Apply(batch)
	require.Len(t, one.Digests(), 3)
	require.Equal(t, one.Digests(), all.Digests())
}

func TestTheLastEntryIsNotAppliedAgain(t *testing.T) {
	l := newLedgerTest(t, storage.NewTree())
	e, err := l.Prepare(persistence.Tx{Events: []persistence.Event{{Subject: "s"}}})
	require.NoError(t, err)
	batch := []LogEntry{{Rev: l.Applied() + 1, Data: e.Encode()}}
	require.Equal(t, []Outcome{{Rev: batch[0].Rev}}, l.Apply(batch))
	once := l.Digests()

	require.Equal(t, []Outcome{{}}, l.Apply(batch))
	require.Equal(t, once, l.Digests())
}
