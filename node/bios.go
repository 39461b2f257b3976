// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// BIOSSetting is a setting of a machine's BIOS. Fields that the driver does not know are zero or nil.
type BIOSSetting struct {
	Name, Value          string
	Type                 string   // "Enumeration", "String", "Integer", "Boolean", "Password"
	Allowed              []string // values of an enumeration
	Lower, Upper         *int     // of an integer
	Shortest, Longest    *int     // of a string
	ReadOnly, Reset      *bool    // it cannot be changed; a change needs a reboot
	Unique               *bool    // no other machine has this value
	CreatedAt, UpdatedAt time.Time
}
