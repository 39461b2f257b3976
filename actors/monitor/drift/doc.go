// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package drift keeps a cluster's baselines in the log, compares the nodes with them, and has their BMCs read again now and then.
//
// # Usage
//
//	w := drift.New(store)
//	err := w.Put(ctx, b, false)          // store a baseline
//	report := w.Report(drivers, "", all) // compare
//	go drift.Rounds{Watcher: w, ...}.Run(ctx)
//
// Package baseline has the rules.
//
// # Concurrency
//
// A Watcher may be used from any goroutine. Each conductor has its own, which reads the local replica and remembers each node's findings
// until the node or its baseline changes.
//
// # Failure
//
// Refusals are *node.Error. A machine that cannot be read keeps its last reading, whose age grows, and is tried again in a later round.
//
// # Design
//
// Drift is derived when it is asked for, because a verdict in the node's record would cost a commit for each node whenever a baseline
// changes. Such a change therefore ends the watches that select by drift. Only a job applies a baseline (J8), because a controller would
// turn a mistyped selector into a flash of the fleet. A node with two baselines is unknown, because merging or ranking them would flash an
// image that nobody chose for it. A baseline's record is not sealed, so it may hold no secret.
//
// # Limits
//
// A cluster holds 100 baselines of 128 KiB each and 4 MiB in all, whose host ranges may stand for 1,000,000 names. After a start or a
// change to a baseline, a request for drift waits up to 30 s for the first comparison, and then gets 503.
package drift
