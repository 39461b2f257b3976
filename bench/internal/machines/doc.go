// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package machines makes up the large values of a real server for the benches: its inventory, its BIOS settings and its config drive.
//
// # Usage
//
//	inventory, pluginData := machines.Inventory(i)
//	settings := machines.BIOS(i)
//	drive := machines.Drive(i, 200_000)
//
// The same number gives the same machine, and any two machines differ in all three values. All are of one model, as in a real fleet.
//
// # Concurrency
//
// All functions may be called from any goroutine.
//
// # Failure
//
// Nothing fails.
package machines
