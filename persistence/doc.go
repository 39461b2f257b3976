// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package persistence is the contract of the fenced log: every write is a compare-and-set in one replicated log entry, and every conductor
// holds a full copy of the resulting state.
//
// # Usage
//
//	rev, err := s.Commit(ctx, persistence.Tx{
//		If:  []persistence.Cond{{Key: k, Rev: n.Rev}},  // nobody wrote meanwhile
//		Put: []persistence.Put{{Key: k, Value: next, Uniq: []string{"name/" + next.Name}}},
//		Events: events,                                 // published once this is committed
//	})
//
// A transaction holds conditions, records, deletions and events; it is applied atomically. One table (kinds.go) lists the record kinds. The
// subpackages implement the contract:
//
//	raftstore  the store of a conductor: the log, alone or with other members
//	memory     a store without a disk, for tests
//	state      the state machine: records, indexes, outbox, backups
//	archive    folders and backups at rest: restore, recover, verify
//	seal       secrets under the cluster key
//	storage    the state's pairs, in badger or in memory
//	logfile    the log's entries and snapshots, in files
//	datadir    the files of a folder: paths, lock, member and cluster ids
//	fact       the table of stored settings
//	storetest  the suite that all stores pass
//	harm       corrupts files, for tests
//
// Package clusterversion says which features must wait until all conductors know them.
//
// # Concurrency
//
// All methods may be called from any goroutine; readers see each entry whole. Values that are handed out are shared: never write to
// them.
//
// # Failure
//
// *Conflict and *NotUnique are answers, not failures. ErrNoQuorum means not written. ErrUnknown means that the outcome could not be found
// out: read before you try again.
//
// # Design
//
// Each step between a caller and the disk is a package, because the compiler enforces a package's boundary. Packages raftstore and archive
// do not know each other, because a running conductor neither restores nor recovers.
package persistence
