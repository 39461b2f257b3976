// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package routing finds a node's owner and forwards requests to it.
//
// Placement computes a node's owner from a View of the live conductors and the node's record. A Follower passes it each new gossip
// View once a later read of the log has succeeded (S3, S7). A Hop runs a request locally, or by one call to the node's owner (S6). A
// Relay forwards BMC traps for other conductors' nodes. SharedBMCs tracks which nodes share a machine (S15).
//
// # Usage
//
//	place := routing.Alone("c1", group, incarnation, drivers)                 // a cluster of one, until there are others
//	hop := &routing.Hop{Fleet: fleet, Place: place, Store: store}
//	hop.Router = cluster.NewRouter(transport, hop.Serve)                      // in a cluster
//	go (&routing.Follower{Place: place, Membership: m, Store: store, ...}).Run(ctx)
//	value, err := hop.Do(ctx, uuid, meta, message)
//
// # Concurrency
//
// All of it may be used from any goroutine once its fields are set.
//
// # Failure
//
// A request that no conductor accepts within 2 s is refused and may be retried; one whose owner went away before it answered says that
// its outcome is not known. A wrong View makes nothing unsafe: only the log decides who owns a node (S1).
package routing
