// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package wallclock reads the wall clock, and remembers how far it has been stepped forward while this process ran.
//
// A time from a record has no monotonic reading, so the time since then includes every step. With this package a timeout can leave them out.
// A host that was suspended looks the same, and has not waited for anything either.
//
// # Usage
//
//	stored := wallclock.Now().UTC()
//	if wallclock.Since(stored) > limit { ... }
//
// # Concurrency
//
// All functions may be called from any goroutine.
//
// # Failure
//
// Steps are found when the clock is read, and are forgotten when the process ends. A step back is not made up for: it postpones timeouts.
package wallclock
