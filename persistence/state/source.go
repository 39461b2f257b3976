// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import "ferrite/persistence"

// sourceOf returns where one record can be read with all its parts; done must be called after that.
//
// A view waits for a synchronous write of all queued changes. Only a record with large values needs one, because those have keys of their own.
func (r *Replica) sourceOf(k persistence.Key) (from getter, done func(), err error) {
	store, err := r.holdStorage()
	if err != nil {
		return nil, nil, err
	}
	data, err := store.Latest(RecordKey(k))
	store.users.Done()

	if data != nil && partsOf[k.Kind] != nil {
		return r.View()
	}
	return finishedRead{data, err}, func() {}, nil
}

// finishedRead is the source of a record that has been read already.
type finishedRead struct {
	data []byte
	err  error
}

func (f finishedRead) Get([]byte) ([]byte, error) { return f.data, f.err }
