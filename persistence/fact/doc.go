// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package fact declares the settings that the log stores, with what a restore does to each, and reads and changes them.
//
// [One] and [Many] hold values in JSON. A setting with a packed form uses its [Row] and [Commit]. All are safe for concurrent use.
//
// A value that cannot be decoded is logged once, and counts as far as it was read, so that it stops no conductor. [Decode] and
// [One.Strict] return the error instead.
package fact
