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
// A [Sieve] settles the unchanged rows beforehand, to save memory.
//
// # Rules that the manual leaves out
//
// A CSV file may have titles above its header, and several tables. Quotes that stand for "the same as above" are refused, because they would
// swallow a row. YAML keeps values like 007 as text, and Ansible's vaults and variables are refused. Host names are not resolved in the search
// for duplicates. --ignore-other-columns also leaves out bond, bond_mode and vlan, because in an asset sheet they usually describe the switch.
//
// A node keeps the file's serial number as driver_info.expected_serial until its verification compares it, whichever client asks for that.
// A mark of use is enrolled_in_use in driver_internal_info. Only retired=false lifts it, which leaves released_from_use. Ferrite logs in to
// a marked machine's BMC once, so that no other node can mistake that machine for its own.
//
// Without --update, a row fails if its enrolled node keeps another value in one of its columns, unless Ferrite itself changes that value.
// With --update, a node fails if one of the same values changes, or its machine comes into use, between the plan and the write. During a swap,
// a node is briefly without its name or BMC address, and stays so until the command is repeated if its row fails. The command's time and memory
// grow linearly with the file: changing 50,000 nodes at once needs 3 GB.
//
// # Concurrency
//
// Only a small cache of names is shared, which any goroutine may use.
//
// # Failure
//
// Planning reports the problems of all records at once, each with its line, so that the caller writes nothing until the input is right.
// Input that is valid but may not be meant so is listed by [Warnings]. No message quotes a password or holds a control character.
//
// # Design
//
// The marks of machines in use are read first, because a flag that drops a column must not drop a protection (F4). The same file is read
// again months later, so an outdated row only warns, even if its machine then stays erasable. Refusing the row would stop scripts, and
// marking its node again would empty the pool at each run.
package enroll
