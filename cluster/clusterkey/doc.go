// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package clusterkey keeps the cluster key in its file, and leads an operator through a rotation.
//
// # Usage
//
//	keys, err := clusterkey.ReadAll(file) // the first seals, all open
//	k := clusterkey.NewKeeper(file, log)
//	k.Attach(store)
//	err = k.RotateKey(ctx, "", "")
//
// # Concurrency
//
// After Attach a Keeper is safe for concurrent use.
//
// # Failure
//
// A key file is replaced whole or not at all, and a dropped key stays beside it for older backups. Where the file cannot be written,
// KeyStatus says what the operator has to do. No error shows a key.
package clusterkey
