// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package baseline says which firmware and BIOS settings machines should have, how they differ from that, and what would fix them.
//
// A [Baseline] is compared with a [Reading] of one machine, a [Tally] sums up many, and [Capture] makes a baseline from a good one.
// A [Job] is a baseline as a bulk job applies it. Package drift explains the design.
//
// All of it is pure. Versions and values are compared as exact strings, and whatever was not read is unknown, never equal.
package baseline
