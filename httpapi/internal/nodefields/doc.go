// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package nodefields gives a caller of the API the fields of package selector, as terms and as columns, as far as the policy allows.
//
// # Usage
//
//	fields := nodefields.View{Lookups: lookups, Who: caller}
//	readable := fields.Readable(s.Fields()...) // a selector s may be tried only on these nodes
//	column := fields.Column("serial")
//
// # Concurrency
//
// A View and what it returns are immutable, and may outlive the request.
//
// # Failure
//
// Where the caller may not read a field, its column is null, and a term on it picks no node, with != as little as with = (A2).
package nodefields
