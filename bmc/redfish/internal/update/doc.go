// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package update is the state machine of a firmware update, from the BMC's answer to the proof that the new version runs.
//
// BMC reads what a BMC shows into a Look. Rules are pure: they note a look in the node's record of the task, and say what happens next.
// The same rules follow the tasks of RAID steps and BIOS settings, and the tasks that have outlived their flow (S17).
//
// The package changes nothing on a BMC. The driver sends the image, and turns each decision into steps that the log holds.
package update
