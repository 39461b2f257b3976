// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"encoding/binary"

	"github.com/hashicorp/raft"

	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
)

// Believes reports whether a testimony of another member gives this one a read index, if that member is so many terms ahead.
func (s *Store) Believes(other *Store, ahead int) bool {
	_, ok := s.witnessedIndex(state.AppendString(binary.AppendUvarint(nil, other.raft.CurrentTerm()+uint64(ahead)), string(other.id)))
	return ok
}

// Witness names the voter that confirms this member's reads; "" = none does.
func (s *Store) Witness() string {
	if _, ok := s.askWitness(); !ok {
		return ""
	}
	return datadir.MemberName(raft.ServerID(s.witnessLine().to))
}
