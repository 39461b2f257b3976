// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"context"
	"errors"
)

// Setting is a record of KindSetting that any conductor may change.
type Setting struct {
	store Store
	key   Key
	turn  chan struct{} // held during a commit, so that only other conductors cause conflicts
}

// NewSetting returns the setting at a key.
func NewSetting(store Store, key Key) *Setting {
	return &Setting{store, key, make(chan struct{}, 1)}
}

// Read returns the value in the local replica; nil = there is none.
func (s *Setting) Read() []byte {
	stored, _ := s.store.Get(s.key)
	value, _ := stored.Value.([]byte)
	return value
}

// Update commits what change makes of the current value, unless that is nil. It may call change several times.
func (s *Setting) Update(ctx context.Context, change func(current []byte) []byte) error {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for { // a conflict brings the replica up to date
		stored, _ := s.store.Get(s.key)
		current, _ := stored.Value.([]byte)
		next := change(current)
		if next == nil {
			return nil
		}
		_, err := s.store.Commit(ctx, Tx{If: []Cond{{Key: s.key, Rev: stored.Rev}}, Put: []Put{{Key: s.key, Value: next}}})
		if !errors.As(err, new(*Conflict)) {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}
