// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package wire is Ironic's JSON in both directions: one table of fields per resource says what is shown, asked for,
// sorted by and changed at which microversion.
//
// # Usage
//
//	fields := wire.Nodes.Detail(minor)                  // or Short, or Select for ?fields=
//	b = wire.Nodes.Append(b, view, n, fields)           // {"uuid": ...}
//	err := wire.Nodes.Create(n, body, minor)            // POST
//	p, err := wire.Nodes.Patch(n.Clone(), ops, minor)   // PATCH
//
// A new field of the API is one row in nodes.go, ports.go, drivers.go or history.go; docs/reference/fields.md is made from the tables.
//
// # Concurrency
//
// Tables are built once and only read. Encoders append to the caller's buffer and use no reflection for what a node
// holds.
//
// # Failure
//
// An invalid request yields a *node.Error with Ironic's text, of kind Invalid (400) or NotAcceptable (406).
//
// # Design
//
// Each field has a first microversion and its own rules for POST, PATCH and sorting. One row holds all of that, so the encoders, the checks
// and the manual cannot drift apart. Struct tags cannot hold these rules, and Ironic's JSON schemas give neither the versions nor who may
// change what. The table does not support a field whose shape differs between versions.
package wire
