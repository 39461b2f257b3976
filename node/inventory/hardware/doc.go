// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package hardware describes machines from what their agents and BMCs have reported, and has the rules of a firmware update across a fleet.
//
// Summarize derives the few values that every node keeps in memory, Describe the full view of one node, and a Census the versions of many.
// An Update is the request of a firmware job.
//
// All of it is pure. Reports are untrusted: a value of the wrong type counts as unknown, and texts are made printable and bounded.
package hardware
