// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package cell holds what the writer and the reader of a CSV export agree on.
//
// # Usage
//
// [Protect] keeps a spreadsheet from computing a text, and [Unprotect] undoes it. The cells of a column whose heading ends in
// [JSONSuffix] hold JSON. A [Stamp] and [Reformatted] tell which cells of an export a person has edited.
// [Spells] and [Contradicts] compare a cell with what a machine reports.
//
// # Concurrency
//
// All functions are pure.
//
// # Failure
//
// Only [ParseStamp] fails.
package cell
