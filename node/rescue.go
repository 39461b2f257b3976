// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// RescuePassword is the argument of step rescue.rescue. It is sealed in the log and leaves the record with the step (L3).
const RescuePassword = "rescue_password"

// Rescues reports whether the ramdisk that the machine boots now is the rescue system.
func (n *Node) Rescues() bool { return n.ProvisionState.flow().rescue }
