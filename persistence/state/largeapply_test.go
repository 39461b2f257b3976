// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import (
	"bytes"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/seal"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

// ledgerTest drives a replica that uses the new formats.
type ledgerTest struct {
	*Replica
	t *testing.T
}

func newLedgerTest(t *testing.T, store storage.Storage) ledgerTest {
	t.Helper()
	l := ledgerTest{NewReplica(goldenReplica(t).Codec, Bounds{}, store, func(err error) { t.Errorf("storage: %v", err) }), t}
	t.Cleanup(func() { _ = l.Shut() })
	require.NoError(t, l.commit(SwitchFormats()))
	return l
}

// onBadger returns a storage with the limits of a conductor's.
func onBadger(t *testing.T) storage.Storage {
	t.Helper()
	store, err := storage.Open(t.TempDir(), slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return storage.WriteBehind(store, func(err error) { t.Errorf("storage: %v", err) })
}

// apply returns the outcome of an entry that follows those that go ahead of it.
func (l ledgerTest) apply(e *Entry) error {
	for _, ahead := range e.Ahead {
		require.NoError(l.t, l.apply(ahead))
	}
	return l.Apply([]LogEntry{{Rev: l.Applied() + 1, Data: e.Encode()}})[0].Err
}

func (l ledgerTest) commit(tx persistence.Tx) error {
	e, err := l.Prepare(tx)
	require.NoError(l.t, err)
	return l.apply(e)
}

func (l ledgerTest) largePairs() int {
	v, done, err := l.View()
	require.NoError(l.t, err)
	defer done()
	n, err := largePairs(v)
	require.NoError(l.t, err)
	return n
}

// holdLongest stores a value with the largest number of pieces, of one byte each.
func (l ledgerTest) holdLongest(i int) node.Large {
	id := fmt.Sprintf("%0*d", seal.LargeIDLen, i)
	e := &Entry{large: []largeOp{{op: opHold, id: id, pieces: maxPieces}}}
	for index := range maxPieces {
		e.large = append(e.large, largeOp{op: opPiece, id: id, pieces: maxPieces, index: index, data: []byte{1}})
	}
	require.NoError(l.t, l.apply(e))
	return node.Large{ID: id}
}

var always = []persistence.Cond{{Key: persistence.Key{Kind: persistence.KindSetting, ID: "absent"}}}

func putWithDrive(id string, drive any) persistence.Tx {
	return persistence.Tx{If: always, Put: []persistence.Put{{
		Key: persistence.Key{Kind: persistence.KindNode, ID: id}, Value: &node.Node{UUID: id, InstanceInfo: map[string]any{driveKey: drive}},
	}}}
}

func (l ledgerTest) driveOf(id string) node.Large {
	n, _ := l.Node(id)
	return n.InstanceInfo[driveKey].(node.Large)
}

func TestEntryThatFreesTooManyPiecesIsRefused(t *testing.T) {
	l := newLedgerTest(t, onBadger(t))
	var keys []persistence.Key
	for i := range 20 {
		ref := l.holdLongest(i)
		tx := putWithDrive(fmt.Sprint(i), ref)
		require.NoError(t, l.commit(tx))
		require.NoError(t, l.apply(&Entry{large: []largeOp{{op: opRelease, id: ref.ID}}}))
		keys = append(keys, tx.Put[0].Key)
	}
	require.ErrorIs(t, l.commit(persistence.Tx{If: always, Del: keys}), persistence.ErrTooBig)
	assert.Equal(t, 20*(1+maxPieces), l.largePairs())
	for ; len(keys) > 0; keys = keys[5:] { // a node has no more than five values
		require.NoError(t, l.commit(persistence.Tx{If: always, Del: keys[:5]}))
	}
	assert.Zero(t, l.largePairs())
}

func TestLongestValuesExpire(t *testing.T) {
	l := newLedgerTest(t, onBadger(t))
	for i := range 2*expireAtOnce + 1 {
		l.holdLongest(i)
	}
	for range 3 {
		now := time.Unix(0, 0).Add(holdTime)
		e, err := l.ExpiredHolds(now)
		require.NoError(t, err)
		require.NoError(t, e.Stamp(now))
		require.NoError(t, l.apply(e))
	}
	assert.Zero(t, l.largePairs())
}

func TestPrefixLongerThanAStorageTransaction(t *testing.T) {
	slow.Costly(t)
	const total = 7000 // badger takes 6,553 keys
	l := newLedgerTest(t, onBadger(t))
	for from := 0; from < total; from += 500 {
		tx := persistence.Tx{If: always}
		for i := range 500 {
			tx.Put = append(tx.Put, persistence.Put{Key: persistence.Key{Kind: persistence.KindHistory, ID: fmt.Sprint("a/", from+i)}, Value: &node.Entry{}})
		}
		require.NoError(t, l.commit(tx))
	}
	left := func() (n int) {
		l.Scan(persistence.KindHistory, "", func(persistence.Record) bool { n++; return true })
		return n
	}
	tx := putWithDrive("a", node.Large{ID: fmt.Sprintf("%0*d", seal.LargeIDLen, 0)})
	tx.DelPrefix = []persistence.Key{{Kind: persistence.KindHistory, ID: "a/"}}
	require.ErrorAs(t, l.commit(tx), new(*persistence.Conflict))
	assert.Equal(t, total, left(), "a refused entry deletes nothing")

	tx.Put = nil
	require.NoError(t, l.commit(tx))
	assert.Zero(t, left())
	assert.Zero(t, l.Len(persistence.KindHistory))
	assert.NoError(t, l.Stopped())
}

func TestRefusedEntryFreesWhatWentAheadOfIt(t *testing.T) {
	l := newLedgerTest(t, storage.NewTree())
	tx := putWithDrive("a", storetest.Noise(1, 1<<20))
	tx.If = []persistence.Cond{{Key: tx.Put[0].Key, Rev: 99}}
	require.ErrorAs(t, l.commit(tx), new(*persistence.Conflict))
	assert.Zero(t, l.largePairs())
}

// A follower waits for the revision of a conflict. Without that it would go on believing that the value is stored, and never send it.
func TestConflictOfMissingValueNamesARevisionWithoutIt(t *testing.T) {
	l := newLedgerTest(t, storage.NewTree())
	drive := storetest.Noise(1, 4<<10)
	require.NoError(t, l.commit(putWithDrive("a", drive)))
	late, err := l.Prepare(putWithDrive("b", drive))
	require.NoError(t, err)
	require.NoError(t, l.commit(putWithDrive("a", "")))
	deleted := l.Applied()

	var conflict *persistence.Conflict
	require.ErrorAs(t, l.apply(late), &conflict)
	assert.Equal(t, deleted, conflict.Cur.Rev)
	assert.NoError(t, l.commit(putWithDrive("b", drive)))
}

// A resealed record keeps its revision, so an actor would keep a reference to the deleted value, and all its commits would be refused.
func TestSecondResealKeepsTheReferenceOfTheFirst(t *testing.T) {
	l := newLedgerTest(t, storage.NewTree())
	tx := putWithDrive("a", storetest.Noise(1, 4<<10))
	inline, err := l.Codec.Prepare(tx)
	require.NoError(t, err)
	require.NoError(t, l.apply(inline))
	first, _, err := l.ResealEntry([]persistence.Key{tx.Put[0].Key})
	require.NoError(t, err)
	fresh, err := seal.NewKey(storetest.OtherKey)
	require.NoError(t, err)
	l.Codec.Ring.Use(fresh, l.Codec.Ring.Keys()[0])
	second, _, err := l.ResealEntry([]persistence.Key{tx.Put[0].Key})
	require.NoError(t, err)

	require.NoError(t, l.apply(first))
	ref := l.driveOf("a")
	require.NoError(t, l.apply(second))
	assert.Equal(t, ref, l.driveOf("a"))
	assert.Equal(t, 2, l.largePairs())
	left, err := l.SealedOtherwise(fresh.Fingerprint)
	require.NoError(t, err)
	assert.Len(t, left, 1, "the rotation finds the record again")
}

func TestDamagedValueIsReportedWithARemedy(t *testing.T) {
	store := storage.NewTree()
	l := newLedgerTest(t, store)
	require.NoError(t, l.commit(putWithDrive("a", storetest.Noise(1, 4<<10))))
	ref := l.driveOf("a")
	require.NoError(t, store.Begin().Set(PieceKey(ref.ID, 0), []byte("something else than was stored")))

	_, err := l.Large(ref)
	require.ErrorAs(t, err, new(*datadir.Damage))
	require.ErrorContains(t, err, ref.ID)
	require.ErrorContains(t, err, "ferrite verify")
	assert.NotContains(t, err.Error(), ref.Key)
	require.NoError(t, l.commit(putWithDrive("a", "")), "the replica goes on, and can delete the value")
	assert.Zero(t, l.largePairs())
}

func TestReferencesAreNeitherExposedNorMissedByARotation(t *testing.T) { // L3
	l := newLedgerTest(t, storage.NewTree())
	tx := putWithDrive("a", storetest.Noise(1, 4<<10))
	tx.Put[0].Value.(*node.Node).Extra = map[string]any{"contact": "ops@example.com", "link": "PLACEHOLDER"}
	require.NoError(t, l.commit(tx))
	found, err := l.Exposed(t.Context())
	require.NoError(t, err)
	assert.Empty(t, found)
	another, err := seal.NewKey(storetest.OtherKey)
	require.NoError(t, err)
	l.Codec.Ring.Use(l.Codec.Ring.Keys()[0], another)
	found, err = l.SealedOtherwise(another.Fingerprint)
	require.NoError(t, err)
	assert.Equal(t, []persistence.Key{tx.Put[0].Key}, found)

	e, err := l.Prepare(tx)
	require.NoError(t, err)
	e.Puts[0].Data = bytes.Replace(e.Puts[0].Data, []byte("PLACEHOLDER"), []byte("https://me:hunter2@example.com/"), 1)
	require.NoError(t, l.apply(e))
	found, err = l.Exposed(t.Context())
	require.NoError(t, err)
	require.Len(t, found, 1)
	e, _, err = l.ResealEntry(found)
	require.NoError(t, err)
	require.NoError(t, l.apply(e))
	assert.False(t, bytes.Contains(copied(t, l.Replica), []byte("hunter2")))
	_, err = l.Large(l.driveOf("a"))
	assert.NoError(t, err)
}
