// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package world is everything around the conductors: machines with BMCs, disks and agents, a cloud with a switch, an image server and a
// load balancer. It reports what each machine sees to a timeline, and lets the parts of each machine fail at random.
// Machines stand in pairs, whose hardware is changed by Pair.Change.
//
// # Usage
//
//	w := world.Start(t, world.Config{Seed: 1, Machines: 200, Host: "127.0.0.1", Log: log})
//	w.Balance(apis, boots) // once the conductors' addresses are known
//	w.Fail(ctx)            // returns when ctx has ended and everything works again
//
// # Concurrency
//
// All methods may be called from anywhere.
//
// # Failure
//
// A server that cannot start fails the test. All addresses are on loopback.
package world
