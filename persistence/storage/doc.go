// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package storage keeps the pairs of keys and values that the state machine writes: in badger on a disk, or in a tree in memory.
//
// # Usage
//
//	b, err := storage.Open(dir, log)      // reads all of it before badger does; OpenQuickly skips the older values
//	s := storage.WriteBehind(b, failed)   // commits are answered at once and written together
//	tx := s.Begin()
//	err = errors.Join(tx.Set(key, value), tx.Commit())
//	v := s.View()                         // holds all that was committed before
//	defer v.Close()
//
// A Rewritable gives space back by copying the live pairs into a new folder while writes go on.
//
// Badger silently drops data that it cannot read, so check.go and its neighbours verify and cross-check its files first. While it is
// open, guard.go checks each block before badger uses it, and scrub.go reads all files from the disk.
//
// # Concurrency
//
// One goroutine writes. Any goroutine may open a view, but must not share it.
//
// # Failure
//
// Unreadable data yields a *datadir.Damage with the file's name, from Open or from the read, and goes to OnDamage. Crash leftovers are
// accepted: the state is then slightly behind the log, which is replayed from there. On a full disk a commit waits, or fails with
// ErrNoRoom.
//
// # Design
//
// An entry in a majority of the logs cannot be lost, so a caller gains nothing by waiting for badger. The storage is written behind the
// log, and always holds a known prefix of it. A snapshot waits for the queued writes like any reader, so the log is never truncated too
// early.
//
// The writes are synchronous, because a power cut could otherwise leave badger damaged and not merely old. Keeping records in its LSM tree
// is slower, because the memtables are small.
package storage
