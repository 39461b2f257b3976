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
// The folder contains wal/ (the log), snapshots/, state-N/ (CURRENT names the active one), FORMAT, LOCK, member.id, cluster.id, key.check and
// key.rotation; RESTORING and RECOVERING exist during a restore or recovery, DAMAGED and damaged/ during a repair.
//
// # Concurrency
//
// One process at a time holds the folder, by LOCK. Within it, all functions may be called from any goroutine; a caller that changes a file is
// its only writer.
//
// # Failure
//
// A corrupt file yields a *Damage with its name. CannotOpen reports a lack of space, descriptors or permissions as such, with a remedy.
//
// A missing file of the log, the state or a snapshot is damage, unless it is not needed. These are recreated instead: CURRENT, LOCK,
// key.check, badger's KEYREGISTRY and DISCARD, and the *.sum and *.outline files. Without cluster.id, the id in the log is used. If all of
// state-N is missing, it is rebuilt from the newest snapshot and the log. Foreign files are ignored, but those with names like ours (x.wal,
// copy.sst) are refused.
package datadir
