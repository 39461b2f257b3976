// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/persistence"
	"ferrite/persistence/state"
)

// SetSecond changes the unit of the store's intervals.
func SetSecond(cfg *Config, second time.Duration) { cfg.second = second }

// Scrub reads the folder once.
func Scrub(t *testing.T, s *Store) error { return s.repairs.scrub(t.Context()) }

// Lose deletes a record behind the state machine's back, as a compaction of a damaged table did in older versions.
func Lose(t *testing.T, s *Store, k persistence.Key) {
	t.Helper()
	_, done, err := s.View()
	require.NoError(t, err)
	done()
	s.compactor.mu.Lock()
	defer s.compactor.mu.Unlock()
	tx := s.compactor.store.Begin()
	defer tx.Discard()
	require.NoError(t, errors.Join(tx.Del(state.RecordKey(k)), tx.Commit()))
}

// ForgetDigest leaves the storage as an older version does that has written last.
func ForgetDigest(t *testing.T, s *Store) { Lose(t, s, state.DigestKey) }
