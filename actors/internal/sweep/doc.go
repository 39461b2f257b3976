// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package sweep reads the power of a conductor's nodes once an interval, and reports the readings that differ from their records.
//
// The sweep changes no node. A node's actor gives it each committed record (Track) and decides what a sample means; the counter of
// failures is in that record (P2). A reading that equals the record costs no message, no commit and no allocation (P1).
//
// # Concurrency
//
// Three kinds of goroutines meet in a node's entry: its actor writes the expected record, the wheel schedules readings, and the driver
// delivers their answers. A driver never takes the wheel's lock, because it may answer inside Poll; it queues requests for the next tick.
// Locks are taken in this order: Sweep.mu, hostName.mu, networks.mu, subnet.mu, and then any one of the others.
// stagger.mu is taken before subnet.mu and the index, and never after another lock.
//
// # Failure
//
// Each conductor freezes a failing subnet on its own. A record in the log (outage) ensures that only one of them announces it.
package sweep
