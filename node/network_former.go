// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// FormerNetworkKey is the key of driver_internal_info with the network_data of an instance whose teardown has not
// succeeded. Ironic's API forgets that instance, but its system may still run.
const FormerNetworkKey = "former_network_data"

// FormerNetwork returns the network_data that a forgotten instance may still use, or nil.
func (n *Node) FormerNetwork() map[string]any {
	if n.PowerState == PowerOff {
		return nil
	}
	network, _ := n.DriverInternalInfo[FormerNetworkKey].(map[string]any)
	return network
}
