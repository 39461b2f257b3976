// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package logfile stores the raft log's entries and snapshots in files, and detects their corruption.
//
// # Usage
//
//	w, err := logfile.Open(dir.Log(), logfile.NewLogger(log)) // reads all of it before raft-wal does
//	logs := logfile.FailStop{Store: w, Fail: end}             // what raft gets
//	snaps, err := logfile.OpenSnapshots(string(dir), logger)
//
// raft-wal silently ignores data that it cannot read. check.go therefore verifies its files first, and meta.go keeps a checksum of the file
// that lists them. OpenQuickly leaves the completed files for their first read, and outline.go gives raft what it needs of them at a start.
// checksums.go checks each entry when it is read, and scrub.go all files while the log is open.
//
// # Concurrency
//
// As raft requires: one goroutine writes, others read. A folder is opened by one process.
//
// # Failure
//
// Missing acknowledged data yields a *datadir.Damage with the file's name. A torn last batch was never acknowledged and is dropped. A
// failed write ends the process through FailStop.Fail, because a retry may succeed without writing.
package logfile
