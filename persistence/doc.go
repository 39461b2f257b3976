// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package persistence is the contract of the fenced log: every write is a compare-and-set in one replicated log entry, and every
// conductor holds a full copy of what the log says.
//
// # Usage
//
//	rev, err := s.Commit(ctx, persistence.Tx{
//		If:  []persistence.Cond{{Key: k, Rev: n.Rev}},  // nobody wrote meanwhile
//		Put: []persistence.Put{{Key: k, Value: next, Uniq: []string{"name/" + next.Name}}},
//		Events: events,                                 // told to the world once this is committed
//	})
//
// A transaction holds conditions, records, deletions and events; it is applied whole or not at all. What records there are is one table
// (kinds.go). The part that fulfils the contract lies below:
//
//	raftstore  the store of a conductor: the log, alone or with other members
//	memory     a store without a disk, for tests
//	state      what the log makes of its entries: records, indexes, outbox, backups
//	archive    folders and backups at rest: restore, recover, verify
//	seal       secrets under the cluster key
//	storage    the state's pairs, in badger or in memory
//	logfile    the log's entries and snapshots, in files
//	datadir    the files of a folder: where they lie, who holds it, whose it is
//	storetest  the suite that all stores pass
//	harm       spoils files, for tests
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
package persistence
