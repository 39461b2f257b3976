// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"errors"

	"ferrite/persistence"
	"ferrite/persistence/datadir"
	"ferrite/persistence/storage"
)

// repairs is the state of the search for damage, and of its repair.
type repairs struct{}

// Integrity is what a member reports about the soundness of its data.
type Integrity struct{}

// trouble returns what is wrong with the data. It touches no file.
func (*repairs) trouble() persistence.Trouble { return persistence.Trouble{} }

// upkeep returns the figures of scrubs and repairs. It touches no file.
func (*repairs) upkeep() persistence.Upkeep { return persistence.Upkeep{} }

// integrity returns this member's report. It touches no file.
func (*repairs) integrity() *Integrity { return nil }

// fail ends the process after a failed write or read of the disk: what was acknowledged is in the log, and the next start reads it.
func (s *Store) fail(err error) {
	if errors.Is(err, storage.ErrNoRoom) { // the store was closed while a write waited for room; the next start replays it
		return
	}
	s.log.Error("the disk failed: ending at once, because a second try could only pretend to succeed", "dir", s.cfg.Dir, "err", err, "do", datadir.Remedy(err))
	s.cfg.Exit(1)
	if s.Replica != nil {
		go s.Stop(err) // only tests get here; the caller may hold the replica's lock
	}
}
