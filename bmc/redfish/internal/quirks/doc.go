// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package quirks lists the differences between vendors that a BMC's answers do not reveal, each with its source.
// What a BMC offers, or names in a refusal, needs no row: the driver follows that for every vendor.
//
// Start with table.go. The parameters of firmware updates are in package delivery, which chooses by the same Software.
package quirks
