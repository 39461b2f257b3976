// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package persistence

import (
	"ferrite/node"
	"ferrite/node/inventory"
)

// AroundMachine returns the records that an agent's report is compared with: the node's ports, and who has other ports.
// The caller reads as much of the node's inventory as it needs; nil = it has none.
func AroundMachine(s Store, n *node.Node, stored *inventory.Hardware) inventory.Around {
	at := inventory.Around{Node: n, Ports: Of[inventory.Port](s, n.UUID), Groups: Of[inventory.Portgroup](s, n.UUID)}
	at.Hardware = stored
	at.PortHolder = func(mac string) *node.Node {
		key, _ := s.Holder("mac/" + mac)
		port, found := One[inventory.Port](s, key.ID)
		if !found {
			return nil
		}
		holder, _ := s.Node(port.NodeUUID)
		return holder
	}
	return at
}
