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
// A bundle is one file, outside the log and the backups.
//
// # Concurrency
//
// Everything is safe for concurrent use. Only Run writes to the folder, so a slow disk delays no flow.
//
// # Failure
//
// Nothing here fails a flow. If an agent gives no logs, a bundle without files says why. If the disk is low or too many archives wait
// in memory, logs are dropped; the conductor's log reports that.
//
// # Design
//
// An agent's logs are large, untrusted, and may hold a tenant's secrets, so they stay out of the log. A project reads only those from its
// own time as owner. A lessee reads none, because it may lease a node twice with others in between, and the logs show the provisioning
// network. Redaction does not unpack a config drive that is an image, or read one above 4 MiB, so it misses text from such a drive that a
// site's own step prints.
package ramdisklogs
