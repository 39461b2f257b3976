// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package workbook turns the first sheet of an .xlsx file into CSV.
//
// # Usage
//
// [FirstSheet] returns the cells as a spreadsheet shows them. Formulas give their saved results and are never computed.
//
// # Concurrency
//
// Nothing is shared, and no temporary file is written.
//
// # Failure
//
// A workbook that is damaged or too large is refused whole. No message quotes a cell.
package workbook
