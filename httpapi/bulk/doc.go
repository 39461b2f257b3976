// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bulk stores and runs jobs that send one request to many nodes.
//
// # Usage
//
// [Jobs] creates, reads, continues and cancels jobs for the API. Each conductor runs one [Runner], which works on the jobs that
// were created there, adopts those of dead conductors, and deletes expired ones. ADR 25 explains the design.
//
// # Concurrency
//
// Jobs may be used by several goroutines. A running job has one goroutine that commits its progress in batches, two that
// await the ends of operations, and one for each node whose request is not yet accepted.
//
// # Failure
//
// The log holds all state of a job. After a conflict or a failed commit the runner drops what it has in memory and
// resumes from the log, as another conductor does after a crash. Tickets make that safe: a request may be sent any
// number of times and takes effect at most once (J1).
//
// An operation that ends during a takeover of its job is judged by the node's present state.
//
// # Cost
//
// "go test ./cluster/conductor -run '^$' -bench Job -benchtime 1x" measures the cost per node at 5,000 and 50,000 nodes.
// "go test ./httpapi/bulk -v -run TimesOfAFleet -machines 50000" computes how long fleets take to boot through links of several speeds.
package bulk
