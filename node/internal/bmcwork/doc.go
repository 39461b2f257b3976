// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bmcwork decides what follows from a BMC's unfinished work, such as a firmware write, which a power cut could ruin (S17, P12).
//
// # Usage
//
// Package rules asks, and applies the answer: it stores the guard, writes the history and starts operations.
//
//	guard.go  when a task is recorded, and what ends its guard
//	flow.go   which steps begin or await the work, and what a flow may do meanwhile
//	cut.go    how long an automatic power command waits for anybody's write
//
// # Concurrency and failure
//
// The package is pure, and changes nothing that it is given. Nothing fails here.
package bmcwork
