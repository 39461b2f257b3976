// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package problems keeps the health of each node in the log, and visits the machines to keep it current.
//
// # Usage
//
//	board := problems.NewBoard(store, problems.Config{...}) // on every conductor: reports, selectors, acknowledgements
//	go (&problems.Watcher{Board: board, ...}).Run(ctx)      // for the nodes of this conductor's power sync
//
// The rules are in package health.
//
// # When a machine is read
//
// The BMC's status comes with each power sync, and its event log is read in each interval. Sensors cost more, so they are read at the first
// check, when the status or the log reports a fault, in each interval while a part is broken or the log cannot be read, and otherwise daily.
//
// The first check comes a minute after the verification, and waits for up to one interval while the cluster is busy. A check that fails is
// repeated after 2, 4, 8 and then 16 intervals, but at least once a day.
//
// # Concurrency
//
// A Board may be used from any goroutine. A Watcher has one loop, which alone decides and commits, and package visits runs its readings.
//
// # Failure
//
// What cannot be committed is kept and tried again, and its machine is not visited meanwhile. A machine that cannot be read keeps its
// problems, and is no longer ok. Nothing here commands a BMC (M1).
//
// # Design
//
// A dead power feed breaks thousands of machines within a minute. In the nodes' records, that would change every ETag and compete with
// commands, and one record for many nodes would be rewritten for each change. So each node's health is a separate record (M3), which a
// watch can neither show nor select.
//
// A cause has only our own words, so that the machines of all vendors share a line. A log entry about a part with a readable sensor only
// triggers a reading, because many BMCs log no recovery. Events only hasten a reading, because subscriptions are lost when a BMC restarts.
package problems
