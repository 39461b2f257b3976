// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package enroll turns host ranges, files, the inventories of other tools and the lists of an Ironic into the nodes and ports to create,
// and an edited file into the changes of enrolled nodes.
//
// # Usage
//
// [FromRanges], [Mapping.ReadFile] and [Import.Records] return records, and [UseLeases] adds a lease file.
// [Plan] validates them by the API's own tables and the drivers' own rules, and
// compares them with one another and with the enrolled nodes. [PatchValue] applies the same rules to one value. The package sends no request:
// [Machine.Arrival] is what the conductor gets, and package intake decides what that writes.
//
// [PlanUpdate] compares each row with its node, cell by cell. The [Stamp] of an export tells which cells a person has edited, so that the
// others undo nothing. Each [Change] gives its requests as steps, which check the node again just before they write.
//
// # Concurrency
//
// Nothing is shared.
//
// # Failure
//
// Planning reports the problems of all records at once, each with its line, so that the caller writes nothing until the input is right.
// Input that is valid but may not be meant so is listed by [Warnings]. No message quotes a password or holds a control character.
//
//racelist:sequential
package enroll
