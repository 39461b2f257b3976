// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package queuetime keeps the time that work spends in a queue out of its deadlines.
//
// The work puts a Clock into its context, and a queue stops that clock while the work waits. All of it may be called
// from any goroutine. A clock stands still for a bounded time in all, so every deadline comes.
package queuetime
