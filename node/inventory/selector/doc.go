// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package selector has the list of fields by which operators find and show nodes, and parses the expressions that pick nodes by them.
//
// # Usage
//
//	s, err := selector.Parse(`r[01-40]n[1-9] !r07n3 power=on state!="clean failed"`)
//	if s.Matches(n) { ... }
//
// Blanks separate terms. A node matches if one name term names it (or there is no name term), no !name term names it,
// and every field term holds. docs/guides/BULK.md has the grammar. A Review finds exclusions that are valid but may be mistyped.
//
// [Fields] and [Find] give the same fields to columns and exports. Some, like mac, are not in a node's record: Bind gives them their [Lookups].
//
// # Concurrency
//
// A Selector is immutable. A Review belongs to one goroutine.
//
// # Failure
//
// Parse rejects unknown fields and impossible values, because a misspelled value behind != would select every node.
// The number of names, terms and patterns is bounded, and so is the cost of a match. No term can read a secret.
package selector
