// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"errors"

	"ferrite/persistence/state"
	"ferrite/persistence/storage"
)

// A restore copies large values as they are. Each has a key of its own, which is sealed anew with the record that refers to it. An old
// cluster key derives that key only from the content, so it reveals nothing that the restored backup did not (L3).

// large copies the pieces of the values that are in use. Holds are dropped, because their proposers are gone.
func (t *transplant) large(key, value []byte, set func(key, value []byte) error) error {
	id, _, err := state.ParseLargeKey(key)
	if v := t.checked.values[id]; err != nil || key[0] != state.KeyPiece || v == nil || v.users == 0 {
		return err
	}
	t.checked.open(key, value)
	return set(key, value)
}

// largeHeads writes the headers, with the users that the restored records make. It deletes the values that have lost their last one.
func (t *transplant) largeHeads(store *storage.Badger) error {
	batch := store.Batch()
	defer batch.Cancel()
	for id, v := range t.checked.values {
		var err error
		if users := t.users[id]; users > 0 {
			err = batch.Set(state.LargeKey(id), state.LargeHead{Pieces: v.pieces, Have: v.pieces, Users: users}.Encode())
		} else if v.users > 0 {
			err = deletePieces(store, id, v.pieces)
		}
		if err != nil {
			return err
		}
	}
	return batch.Flush()
}

func deletePieces(store storage.Storage, id string, pieces int) (err error) {
	tx := store.Begin()
	defer tx.Discard()
	for i := range pieces {
		err = errors.Join(err, tx.Del(state.PieceKey(id, i)))
	}
	if err != nil {
		return err
	}
	return tx.Commit()
}
