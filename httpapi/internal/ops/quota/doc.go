// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package quota refuses the requests with which a project would store more than its share (A5).
//
// Nodes, ports, port groups, volume records, allocations and runbooks count with an estimate of their memory, whoever wrote
// them. A config drive stays on the disk, and counts with 1/32 of its size.
//
// Both its owner and its lessee can write a leased node, so the nodes that a project has leased out have a second share.
// A lessee may fill half of what the other lessees leave of it, and at most the share for the nodes that it leases there.
// Only what exceeds the second share counts against the owner. A node without an owner counts for its lessee.
// What a lessee leaves in a node counts for the owner after the lease.
//
// # Usage
//
//	q := quota.New(store, bound)
//	release, err := q.Reserve(project, account, quota.Growth(old, next))
//	defer release() // unless err is set; the store counts the change once it is committed
//
// # Concurrency
//
// A Quota may be used from any goroutine. It knows the requests under way at its own conductor only, so a burst at several conductors
// can use the room that is left once at each.
//
// # Failure
//
// A refusal is a *node.Error of kind Forbidden. Nothing is stored or deleted here, so records beyond a share stay as they are.
package quota
