// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package badday measures a cluster whose disks are slow while a script switches the whole fleet on.
//
// # Usage
//
//	figures, err := badday.Run(ctx, badday.Config{Binary: self, Dir: dir, Machines: 10_000, Clients: 10_000, Sync: time.Second, For: time.Minute, Profile: "fast", Say: say})
//
// It starts three "ferrite serve" processes and knows them only by their API and their metrics, so Binary may be another release.
// The machines are simulated in this process. A script and a person send their requests from different loopback addresses.
//
// # Concurrency
//
// One run at a time: the simulator listens on all addresses of its port.
//
// # Failure
//
// A cluster that stalls is a result, not an error: each wait is bounded, and a time that has reached its bound is reported as that bound.
package badday
