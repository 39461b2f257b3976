// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package update is the state machine of a firmware update, from the BMC's answer to the proof that the new version runs.
//
// BMC reads what a BMC shows into a Look. Rules are pure: they note a look in the node's record of the task, and say what happens next.
// The same rules follow the tasks of RAID steps and BIOS settings, and the tasks that have outlived their flow (S17).
//
// The package changes nothing on a BMC. The driver sends the image, and turns each decision into steps that the log holds.
//
// # Design
//
// A task can end long before the firmware is written, and vendors show that in different places. A fixed series of waits would either cut
// the power too early, or never send the reset that the BMC waits for. So each look decides anew.
//
// A chassis is never reset, because it may feed other machines. A BMC's restart cannot be probed, so a new owner takes it for sent, since a
// hold would stop many updates that are fine. Once the version has appeared, the wait for the end of the boot is bounded, because some BMCs
// never take their last boot state back. Updates that share a reboot form a stack, and the guard passes from each to the one below.
package update
