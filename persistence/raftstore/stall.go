// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"github.com/hashicorp/raft"

	"ferrite/persistence/logfile"
	"ferrite/persistence/storage"
)

// watchLog is the place where all calls of the log's files pass.
func (s *Store) watchLog(l logfile.Store) logfile.Store { return l }

// watchState is the place where all calls of the state's files pass.
func (s *Store) watchState(under storage.Storage) storage.Storage { return under }

// watchSnapshots is the place where all of raft's calls of the snapshots' files pass.
func (s *Store) watchSnapshots(snaps raft.SnapshotStore) raft.SnapshotStore { return snaps }
