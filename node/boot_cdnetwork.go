// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
)

// CDNetworkKey is the key of driver_internal_info with the network data that a network driver has made for an agent's CD. The value names
// its operation, because a flow that 0.3.0 has ended has left it behind.
const CDNetworkKey = "ramdisk_network"

// NeedsCDNetwork reports whether the node's flow boots from a CD, and the node has no network_data of its own for it.
func (n *Node) NeedsCDNetwork() bool {
	op := cmp.Or(n.Paused, n.Intent)
	return op != nil && op.Media && len(n.NetworkData) == 0
}

// NewCDNetwork returns the value of CDNetworkKey for the running operation; nil = there is no data.
func (n *Node) NewCDNetwork(data map[string]any) any {
	if len(data) == 0 {
		return nil
	}
	return map[string]any{"operation": cmp.Or(n.Paused, n.Intent).ID, "network_data": data}
}

// CDNetwork returns the network data that was made for the agent of the node's present flow, or nil.
func (n *Node) CDNetwork() map[string]any {
	stored, _ := n.DriverInternalInfo[CDNetworkKey].(map[string]any)
	if !n.NeedsCDNetwork() || stored["operation"] != cmp.Or(n.Paused, n.Intent).ID {
		return nil
	}
	data, _ := stored["network_data"].(map[string]any)
	return data
}
