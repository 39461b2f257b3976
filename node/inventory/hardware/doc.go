// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package hardware describes machines from what their agents and BMCs have reported, and has the rules of a firmware update across a fleet.
//
// Summarize derives the few values that every node keeps in memory, Describe the full view of one node, and a Census the versions of many.
// An Update is the request of a firmware job.
//
// What could not be read is unknown, not absent. A component that the BMC no longer lists keeps its version until a complete list, read while
// the machine runs, lacks it too. Disks, cards and accelerators that an inspection could not list are those of the last one that could, unless
// the serial number has changed. GPUs come from the first source that shows any: the processors, the PCI devices, or the firmware inventory.
//
// Texts are cut at 80 bytes. A summary has the versions of the BIOS, the BMC and up to 14 adapters. A node keeps up to 256 entries of its
// firmware inventory, with 12 KB of names and versions.
//
// All of it is pure. Reports are untrusted: a value of the wrong type counts as unknown, and texts are made printable and bounded.
package hardware
