// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package health has the rules that turn what BMCs and inventories show into the problems of a machine, and those into a list by cause.
//
// # Usage
//
//	next, changed := record.After(look, sightings, settle)   // a Look is what one visit to a machine has found
//	tally.Add(n, next); report := tally.Report(limit)
//
// Drivers describe what they find as a Fault, in the words of this package. A Problem is a fault over time.
//
// # Rules
//
// A fault that appears for the third time within a day ends only after an hour without it. A machine keeps its 24 worst problems.
//
// Two inventories are compared only if both come from the agent or both from the BMC, and show the same serial number. The agent's disks
// are compared only under the same RAID configuration, and without USB and network disks.
//
// # Concurrency
//
// The rules do no IO and read no clock. A Record is a value, and Sightings belong to one goroutine.
//
// # Failure
//
// A part that was not read is neither broken nor well: its problem stays as it is. A Record has a bounded size, whatever a BMC sends.
package health
