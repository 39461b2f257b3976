// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package safety searches for harm: random users and random faults meet real conductors, and simulated machines judge the result by
// the invariants H1 to H8. docs/development/SEARCHES.md describes the search and its report.
//
// # Usage
//
//	make safety SEED=7 FOR=10m
//
// The packages below internal are the parts: world has the machines and their faults, site the conductors and theirs, users the
// requests, timeline the record of all that, and laws the verdict.
//
// # Concurrency
//
// Several seeds, as in SEED=1,2, run side by side, each in a process with a network and mounts of its own.
//
// # Failure
//
// A broken law fails the test, which prints the machine's timeline and keeps all timelines and the conductors' logs in a folder.
// A run in which too little has happened fails too.
//
// # Design
//
// Harm lies between the parts, where nobody writes a story, and a test that asks Ferrite believes its records. So the machines judge, with
// code that the product does not share. Users draw requests without looking at a node's state, so every protection meets what it must
// refuse. An unknown outcome counts in Ferrite's favor, so a breach is certain. A deterministic simulation would repeat exactly, but needs
// one clock and one scheduler under all libraries, and could not run another release.
package safety
