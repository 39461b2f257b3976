// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
	"ferrite/persistence/raftstore"
	"ferrite/persistence/seal"
	"ferrite/persistence/state"
	"ferrite/persistence/storage"
	"ferrite/persistence/storetest"
)

var (
	goldenKeys  = [][]byte{storetest.GoldenKey}
	sharedDrive = storetest.Noise(1, 800<<10) // three pieces
	dmi         = map[string]any{"dmi": storetest.Noise(2, 4<<10)}
)

func keyOf(kind persistence.Kind, i int) persistence.Key {
	return persistence.Key{Kind: kind, ID: fmt.Sprintf("77777777-0000-4000-8000-%012d", i)}
}

func nodeWith(i int, drive any) persistence.Put {
	k := keyOf(persistence.KindNode, i)
	return persistence.Put{Key: k, Value: &node.Node{UUID: k.ID, ProvisionState: node.Active, InstanceInfo: map[string]any{"configdrive": drive}}}
}

func openStore(t *testing.T, dir string, key []byte) *raftstore.Store {
	t.Helper()
	s, err := raftstore.Open(raftstore.Config{Dir: dir, Name: "c1", Key: key})
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// withLarge returns a store with a drive that two nodes share, an inventory, and a value that is only held.
func withLarge(t *testing.T, dir string) (s *raftstore.Store, drive, held node.Large) {
	t.Helper()
	s = openStore(t, dir, storetest.GoldenKey)
	held, _, err := s.Stash(t.Context(), "nobody uses this")
	require.NoError(t, err)
	k := keyOf(persistence.KindInventory, 1)
	storetest.Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: k}}, Put: []persistence.Put{
		nodeWith(1, sharedDrive), nodeWith(2, sharedDrive), {Key: k, Value: &inventory.Hardware{UUID: k.ID, Inventory: dmi}},
	}})
	n, _ := s.Node(k.ID)
	return s, n.InstanceInfo["configdrive"].(node.Large), held
}

// checkLarge reads what withLarge has stored.
func checkLarge(t *testing.T, s *raftstore.Store, drive node.Large) {
	t.Helper()
	n, _ := s.Node(keyOf(persistence.KindNode, 2).ID)
	require.Equal(t, drive, n.InstanceInfo["configdrive"])
	got, err := s.Large(drive)
	require.NoError(t, err)
	if got != sharedDrive {
		t.Error("the drive has changed")
	}
	record, _ := s.Get(keyOf(persistence.KindInventory, 1))
	assert.Equal(t, dmi, record.Value.(*inventory.Hardware).Inventory)
}

func requireSound(t *testing.T, dir string, key []byte, values int) {
	t.Helper()
	r, err := CheckDir(dir, [][]byte{key}, nil)
	require.NoError(t, err)
	require.Empty(t, r.Problems)
	require.Equal(t, values, r.Large)
}

// rewritten returns a backup with valid checksums whose pairs were changed.
func rewritten(t *testing.T, backup []byte, change func(tx storage.Tx)) *bytes.Reader {
	t.Helper()
	store := storage.NewTree()
	_, err := state.ReadBackup(bytes.NewReader(bytes.Clone(backup)), store.Begin().Set)
	require.NoError(t, err)
	require.NoError(t, store.Begin().Del(state.RecordKey(state.DigestKey))) // as in a backup of an older version
	change(store.Begin())
	var b bytes.Buffer
	_, err = state.WriteBackup(&b, store.View(), state.BackupInfo{})
	require.NoError(t, err)
	return bytes.NewReader(b.Bytes())
}

func TestVerifyCountsLargeValues(t *testing.T) {
	s, _, _ := withLarge(t, t.TempDir())
	backup := storetest.Backup(t, s)
	for _, keys := range [][][]byte{nil, goldenKeys} {
		var done, about int
		r, err := CheckBackup(bytes.NewReader(backup), keys, func(d, a int) { done, about = d, a })
		require.NoError(t, err)
		assert.Empty(t, r.Problems)
		assert.Equal(t, 3, r.Large)
		assert.InEpsilon(t, 603<<10, r.LargeBytes, 0.02)
		assert.InDelta(t, about, done, 1, "the progress ends at its total")
	}
	_, err := CheckBackup(io.MultiReader(bytes.NewReader(backup)), goldenKeys, nil)
	assert.ErrorContains(t, err, "wanted a file")
}

func TestVerifyFindsFaultsOfLargeValues(t *testing.T) { // L7
	s, drive, held := withLarge(t, t.TempDir())
	backup, id := storetest.Backup(t, s), drive.ID
	head := func(h state.LargeHead) func(storage.Tx) {
		return func(tx storage.Tx) { _ = tx.Set(state.LargeKey(id), h.Encode()) }
	}
	without := func(keys ...[]byte) func(storage.Tx) {
		return func(tx storage.Tx) {
			for _, key := range keys {
				_ = tx.Del(key)
			}
		}
	}
	heldKey := func(id string) []byte { return append([]byte{state.KeyHeld}, id...) }
	for want, change := range map[string]func(storage.Tx){
		"has 2 pieces, wanted 3":                          without(state.PieceKey(id, 1)),
		"has 3 pieces, but no header":                     without(state.LargeKey(id)),
		id + " of node " + keyOf(0, 1).ID + " is missing": without(state.LargeKey(id), state.PieceKey(id, 0), state.PieceKey(id, 1), state.PieceKey(id, 2)),
		"counts 2 users, but has 1":                       without(state.RecordKey(keyOf(persistence.KindNode, 2))),
		"has 1 holds, and the index":                      without(heldKey(held.ID)),
		"allows their format":                             without(state.RecordKey(state.VersionKey)),
		"counts 1 users, but has 2":                       head(state.LargeHead{Pieces: 3, Have: 3, Users: 1}),
		"only 3 of 4 pieces":                              head(state.LargeHead{Pieces: 4, Have: 3, Users: 2}),
		"has 0 holds, and the index":                      func(tx storage.Tx) { _ = tx.Set(heldKey(id), []byte{1}) },
		"has a damaged header":                            func(tx storage.Tx) { _ = tx.Set(state.LargeKey(id), []byte{1}) },
		"has 4 pieces, wanted 3":                          func(tx storage.Tx) { _ = tx.Set(state.PieceKey(id, 3), []byte{1}) },
		"of a large value is damaged":                     func(tx storage.Tx) { _ = tx.Set([]byte("pxyz"), []byte{1}) },
		"do not match its checksum":                       func(tx storage.Tx) { piece, _ := tx.Get(state.PieceKey(id, 1)); piece[9] ^= 1 },
		"neither a user nor a hold": func(tx storage.Tx) {
			_ = tx.Del(heldKey(held.ID))
			_ = tx.Set(state.LargeKey(held.ID), state.LargeHead{Pieces: 1, Have: 1}.Encode())
		},
	} {
		for _, keys := range [][][]byte{nil, goldenKeys} {
			r, err := CheckBackup(rewritten(t, backup, change), keys, nil)
			require.NoError(t, err)
			require.Len(t, r.Problems, 1, want)
			assert.Contains(t, r.Problems[0], want)
		}
	}
}

func TestValueThatDoesNotOpenIsFoundWithTheKey(t *testing.T) {
	dir := t.TempDir()
	s, drive, held := withLarge(t, dir)
	held.Key = drive.Key
	put := nodeWith(3, held)
	storetest.Commit(t, s, persistence.Tx{If: []persistence.Cond{{Key: put.Key}}, Put: []persistence.Put{put}})
	backup := storetest.Backup(t, s)
	require.NoError(t, s.Close())
	want := "large value " + held.ID + " of node " + put.ID + " cannot be opened"

	r, err := CheckBackup(bytes.NewReader(backup), goldenKeys, nil)
	require.NoError(t, err)
	require.ErrorContains(t, r.Err(), want)
	r, err = CheckDir(dir, goldenKeys, nil)
	require.NoError(t, err)
	require.ErrorContains(t, r.Err(), want)
	to := t.TempDir() + "/new"
	_, err = Restore(bytes.NewReader(backup), RestoreConfig{Dir: to, Name: "c1", Keys: goldenKeys})
	require.ErrorContains(t, err, want)
	assert.NoDirExists(t, to)
}

func TestRestoreUnderNewKeyKeepsLargeValuesAndDropsHolds(t *testing.T) { // L3, L7
	s, drive, held := withLarge(t, t.TempDir())
	dir := t.TempDir()
	_, err := Restore(bytes.NewReader(storetest.Backup(t, s)), RestoreConfig{Dir: dir, Name: "c1", Keys: [][]byte{storetest.OtherKey, storetest.GoldenKey}})
	require.NoError(t, err)
	requireSound(t, dir, storetest.OtherKey, 2)
	restored := openStore(t, dir, storetest.OtherKey)
	checkLarge(t, restored, drive)
	_, err = restored.Large(held)
	require.ErrorIs(t, err, persistence.ErrLargeGone)
	old, _ := seal.Fingerprint(storetest.GoldenKey)
	for _, secret := range []string{old, drive.Key, sharedDrive[:40]} {
		assert.False(t, bytes.Contains(storetest.Backup(t, restored), []byte(secret)), "the new backup holds %s", secret)
	}
}

func TestRestoreDeletesValuesThatLoseTheirLastUser(t *testing.T) {
	store, err := storage.Open(t.TempDir(), slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	defer store.Close()
	kept, lost := strings.Repeat("k", seal.LargeIDLen), strings.Repeat("l", seal.LargeIDLen)
	tx := store.Begin()
	require.NoError(t, tx.Set(state.PieceKey(lost, 0), []byte{1}))
	require.NoError(t, tx.Commit())
	tr := &transplant{users: map[string]int{kept: 1}, checked: &largeCheck{values: map[string]*largeValue{kept: {pieces: 1, users: 2}, lost: {pieces: 1, users: 1}}}}
	require.NoError(t, tr.largeHeads(store))
	assert.Equal(t, map[string]string{string(state.LargeKey(kept)): string(state.LargeHead{Pieces: 1, Have: 1, Users: 1}.Encode())}, pairsOf(t, store))
}

func pairsOf(t *testing.T, store storage.Storage) map[string]string {
	t.Helper()
	v, all := store.View(), map[string]string{}
	defer v.Close()
	require.NoError(t, v.Scan(nil, nil, func(key []byte, value func() ([]byte, error)) (bool, error) {
		data, err := value()
		all[string(key)] = string(data)
		return true, err
	}))
	return all
}

func TestCompactAndRecoverKeepLargeValues(t *testing.T) {
	dir, quiet := t.TempDir(), slog.New(slog.DiscardHandler)
	s, drive, _ := withLarge(t, dir)
	require.NoError(t, s.Close())
	_, err := Compact(t.Context(), dir, quiet, func(string, uint64, uint64) {})
	require.NoError(t, err)
	require.NoError(t, Recover(dir, "c1", quiet))
	requireSound(t, dir, storetest.GoldenKey, 3)
	checkLarge(t, openStore(t, dir, storetest.GoldenKey), drive)
}

func TestRotationRewritesNoLargeValue(t *testing.T) { // L3
	dir := t.TempDir()
	s, drive, _ := withLarge(t, dir)
	large := func() map[string]string {
		store := storage.NewTree()
		_, err := state.ReadBackup(bytes.NewReader(storetest.Backup(t, s)), store.Begin().Set)
		require.NoError(t, err)
		all := pairsOf(t, store)
		maps.DeleteFunc(all, func(key, _ string) bool { return !state.IsLargeKey([]byte(key)) })
		return all
	}
	before := large()
	require.NoError(t, s.Keys.Rotate(storetest.OtherKey))
	testwait.Until(t, "the rotation ends", func() bool { return s.Keys.Rotation().From == "" })
	assert.Equal(t, 3, s.Keys.Rotation().Sealed)
	assert.True(t, maps.Equal(before, large()), "a header or a piece has changed")
	require.NoError(t, s.Close())
	requireSound(t, dir, storetest.OtherKey, 3)
	checkLarge(t, openStore(t, dir, storetest.OtherKey), drive)
}

func TestGoldenBackupWithLargeValuesIsRestored(t *testing.T) { // L1
	file, err := os.Open("../state/testdata/backup-v3.bin")
	require.NoError(t, err)
	defer file.Close()
	dir := t.TempDir()
	out, err := Restore(file, RestoreConfig{Dir: dir, Name: "c1", Keys: [][]byte{storetest.OtherKey, storetest.GoldenKey}})
	require.NoError(t, err)
	assert.Equal(t, 5, out.Large)
	requireSound(t, dir, storetest.OtherKey, 5)
	n, _ := openStore(t, dir, storetest.OtherKey).Node("33333333-0000-4000-8000-000000000003")
	assert.Equal(t, node.CleanFailed, n.ProvisionState, "the flow with the stored steps is not continued")
	assert.Nil(t, n.Intent)
}
