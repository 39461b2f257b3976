// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package datadir manages the folder that holds a conductor's log and state: file paths, the lock, the member and cluster ids, and startup
// checks.
//
// # Usage
//
//	claim, err := datadir.Take(datadir.Disk{Dir: dir}) // refuses a folder that cannot be opened
//	state, err := datadir.Folder(dir).State()
//	err = datadir.WriteFile(path, data)                // atomic and durable
//
// The folder contains wal/ (the log), snapshots/, state-N/ (CURRENT names the active one), LOCK, member.id, cluster.id, key.check and
// key.rotation; RESTORING and RECOVERING exist during a restore or recovery.
//
// # Concurrency
//
// One process at a time holds the folder, by LOCK. Within it, all functions may be called from any goroutine; a caller that changes a file is
// its only writer.
//
// # Failure
//
// A corrupt file yields a *Damage with its name. CannotOpen reports a lack of space, descriptors or permissions as such, with a remedy.
package datadir
