// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package datadir is the folder in which a conductor keeps its log and its state: where each file lies, who holds the folder,
// whose it is, and whether a start may begin with it.
//
// # Usage
//
//	claim, err := datadir.Take(datadir.Disk{Dir: dir}) // refuses what could not be opened whatever comes
//	state, err := datadir.Folder(dir).State()
//	err = datadir.WriteFile(path, data)                // whole or not at all, durably
//
// In the folder lie wal/ (the log), snapshots/, state-N/ (CURRENT names the one that counts), LOCK, member.id, cluster.id, key.check
// and key.rotation; RESTORING and RECOVERING are there while it is being made.
//
// # Concurrency
//
// One process at a time holds the folder, by LOCK. Within it, all functions may be called from any goroutine; a caller that changes a file is
// its only writer.
//
// # Failure
//
// A file that is not what was written is a *Damage with its name. What the system lacks (room, files, rights) is told as that, with
// what helps: CannotOpen.
package datadir
