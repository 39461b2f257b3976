// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ramdisklogs keeps the logs of agents' ramdisks on the conductor that fetched them, and finds them in the cluster.
//
// # Usage
//
//	k := ramdisklogs.New(cfg)
//	go k.Run(ctx)                       // redacts, writes and removes bundles
//	k.Collect(node, occasion)           // fetches in the background
//	k.Await(ctx, uuid)                  // before anything that may end the ramdisk
//	k.List(ctx, conductors, node)       // Serve answers the other conductors
//
// A bundle is one file, outside the log and the backups (ADR 50).
//
// # Concurrency
//
// Everything is safe for concurrent use. Only Run writes to the folder, so a slow disk delays no flow.
//
// # Failure
//
// Nothing here fails a flow. If an agent gives no logs, a bundle without files says why. If the disk is low or too many archives wait
// in memory, logs are dropped; the conductor's log reports that.
package ramdisklogs
