// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package inspect turns a machine's inventory into changes of its node and ports, by hooks and inspection rules.
//
// # Usage
//
//	result := inspect.Config{Hooks: []string{"$default_hooks"}}.Process(around, report, true, rules)
//
// Changes go through the API's tables of fields, so a rule can store only what a PATCH can. docs/reference/INSPECTION.md describes hooks and rules.
//
// If a rule sets a new driver, the interfaces that no rule sets are reset. Within a text, a placeholder's value is spelled as in Python.
//
// # Concurrency
//
// Process does no IO and changes none of its arguments. It may be called from any goroutine.
//
// # Failure
//
// The first hook or rule that fails ends the processing. The result then has an error text and no changes.
//
// # Design
//
// The node, its ports and the inventory are committed together, because clients take an inventory as proof of success, and a crash must not
// leave half of the changes. The one action with IO, api-call, is a step after that commit. The interpreter is our own, because an
// expression library would need an equally large translator for Ironic's language.
package inspect
