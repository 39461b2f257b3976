// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package firsthour enrolls, verifies and switches on a simulated fleet with the commands of any release, and says what each step
// has cost the conductor.
//
// # Usage
//
//	result, err := firsthour.Run(ctx, firsthour.Config{Binary: ferrite, Dir: empty, Machines: 50_000, Calm: 45 * time.Second, Say: log})
//
// RunPhases is for machines that take time. It also shuts down, cleans and deploys, and counts failed nodes instead of ending at the first.
// RunStop gives such machines three conductors, and measures an emergency stop.
//
// # Concurrency
//
// One run at a time, or they measure each other. The machines are simulated in the caller's process.
//
// # Failure
//
// A command that fails ends the run, and so does a machine that is not on afterwards. The conductor ends with the run. It needs Linux.
package firsthour
