// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package doubt decides whether a log may be older than its machines, and keeps that decision in the log (L6, ADR 53).
//
// # Usage
//
//	k := doubt.NewKeeper(doubt.Config{Store: store, Folder: folder, Name: name, MaxDowntime: limit, Alone: alone, Logger: log})
//	err := k.Judge(ctx, doubt.Start{...}) // before any actor runs
//	go k.Run(ctx)
//	trust := k.Trust()                    // for the rules
//	err = doubt.Lift(ctx, store, user)
//
// # Concurrency
//
// Trust, RestartedAt, Contradicted and PeerAhead may be called from any goroutine, and do not block.
//
// # Failure
//
// What cannot be committed, for example on a full disk, already counts on this conductor, and Run tries again. Until then the folder's
// note stays as it is, so that the next start finds the same evidence.
package doubt
