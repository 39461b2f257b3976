// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package archive works on data at rest. It verifies backups and data folders, restores a folder from a backup, compacts one, and recovers
// a folder that has lost its peers as a single-voter log.
//
// # Usage
//
//	report, err := archive.CheckBackup(file, keys, nil) // or CheckDir
//	done, err := archive.Restore(file, archive.RestoreConfig{Dir: dir, Name: "c1", Keys: keys})
//	err = archive.Recover(dir, "c1", log)
//
// # Concurrency
//
// A folder is locked during the work. A folder in use by a conductor is refused.
//
// # Failure
//
// Nothing is written until the input is verified. The Report lists problems with their locations. A killed process leaves a marker in the
// folder, which keeps conductors from starting; repeating the command finishes the work.
package archive
