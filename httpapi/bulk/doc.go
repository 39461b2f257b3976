// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package bulk stores and runs jobs that send one request to many nodes.
//
// # Usage
//
// [Jobs] creates, reads, continues and cancels jobs for the API. Each conductor runs one [Runner], which works on the jobs that
// were created there, adopts those of dead conductors, and deletes expired ones.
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
//
// # Design
//
// After a crash, the next runner must know whether a reboot was accepted. So the runner commits an item for each node, and the request
// carries that item's revision as its ticket. The node's commit and a report of failure both depend on that revision, so only one can win.
// A queue library cannot commit together with a node. Marking a node as sent would leave unknown outcomes after each crash, and with
// request IDs in the node, a delayed request could not be withdrawn.
//
// Each step rewrites the job's record, so the many nodes that are under way without a place are only bits in it. The command, not the job,
// gives up on a node that needs a person, because a program that holds its nodes on purpose would otherwise lose its job.
//
// # Waiting and expiry
//
// A request is repeated for two minutes while the cluster is unavailable, or while a patch meets a locked node. At a limit on concurrent
// work, it is repeated for as long as any other node of the job makes progress. After a takeover, the nodes' timeouts and the pause
// between waves begin again.
//
// A job's arguments are stored encrypted, so only its creator may retry a provision, firmware or patch job. A retry harms only the
// machines in use that the first job has counted, unless it counts again. Finished jobs expire early above 1,000 jobs or a million
// results.
package bulk
