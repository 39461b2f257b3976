// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import "ferrite/persistence/state"

// Formats returns the newest format versions (L1) that this binary supports for log entries, records and their values, backups, and the
// peer protocol. Two binaries with equal formats can read each other's data.
func Formats() map[string]int {
	all := state.Formats()
	all["peers"] = portVersion
	return all
}
