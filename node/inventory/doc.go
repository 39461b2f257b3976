// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package inventory holds the other resources (ports and port groups, volumes, chassis, allocations, deploy templates, runbooks, inspection rules) and their rules.
//
// # Usage
//
// A Resource defines the rules of one kind: PortRules, ChassisRules and so on. Its Step is pure: it takes the current record, its context
// and a message (Create, Update, Delete) and returns a Decision. Commit that on condition that the record is unchanged, then reply. A port
// belongs to a node, whose owner writes it (S2); any conductor may write a resource that belongs to no node. A Change is a type-erased
// message.
//
// # Concurrency
//
// Values are never written to once handed out.
//
// # Failure
//
// A refused change names the field, what was wanted and what was found.
package inventory
