// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
)

// ReadingsKey is the key of driver_info that turns a node's background readings off: health, sensors and firmware.
const ReadingsKey = "background_readings"

// ReadingsOff reports whether a node has that key with any value but true, so that a typing error spares the BMC too.
func ReadingsOff(n *node.Node) bool {
	value := n.DriverInfo[ReadingsKey]
	if value == nil {
		return false
	}
	return !slices.Contains([]string{"1", "t", "true", "on", "y", "yes"}, strings.ToLower(strings.TrimSpace(fmt.Sprint(value))))
}

// LeftAlone reports whether the node's record says that its BMC is not read now, or does not answer.
func LeftAlone(n *node.Node) bool {
	unmanaged := n.Maintenance || n.ProvisionState == node.Enroll || n.Quarantined != ""
	troubled := n.SyncFails > 0 || n.Refused != nil || n.WrongMachine()
	return unmanaged || troubled || ReadingsOff(n)
}

// OffLimits reports whether a node's BMC is left alone, used by an operation, or may be writing flash (M1).
func OffLimits(n *node.Node) bool {
	busy := n.Intent != nil || n.Paused != nil || n.BMCBusy() != ""
	return busy || LeftAlone(n)
}
