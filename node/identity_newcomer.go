// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "fmt"

// Newcomer is what verification has found of a machine that Ferrite has neither erased nor given an instance since; "" = it is none.
type Newcomer string

// The findings.
const (
	NewcomerIdle    Newcomer = "idle"
	NewcomerRunning Newcomer = "running"
)

// FoundRunning reports whether the machine may hold a system of which nobody has said whether it is needed.
func (n *Node) FoundRunning() bool {
	released := n.DriverInternalInfo[ReleasedKey] == true
	return n.Newcomer == NewcomerRunning && !n.InUse() && !released
}

// ExpectedSerialKey is the key of driver_info with the serial number that the machine should have. Verification compares and removes it.
const ExpectedSerialKey = "expected_serial"

// WrongSerialReason says why a node is held whose BMC reports another serial number than the expected one.
func WrongSerialReason(expected, reported string) string {
	return fmt.Sprintf("Its BMC may be that of another machine: the file has the serial number %.60q, but the BMC reports %.60q",
		expected, reported)
}
