// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package problems keeps the health of each node in the log, and visits the machines to keep it current.
//
// # Usage
//
//	board := problems.NewBoard(store, problems.Config{...}) // on every conductor: reports, selectors, acknowledgements
//	go (&problems.Watcher{Board: board, ...}).Run(ctx)      // for the nodes of this conductor's power sync
//
// The rules are in package health. ADR 63 gives the reasons.
//
// # Concurrency
//
// A Board may be used from any goroutine. A Watcher has one loop, which alone decides and commits, and package visits runs its readings.
//
// # Failure
//
// What cannot be committed is kept and tried again, and its machine is not visited meanwhile. A machine that cannot be read keeps its
// problems, and is no longer ok. Nothing here commands a BMC (M1).
package problems
