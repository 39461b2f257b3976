// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"slices"
	"strings"

	"ferrite/inventory"
	"ferrite/node"
	"ferrite/persistence"
)

// machineOf finds a node by its UUID, else by the MAC addresses of its ports; nil = no match or several.
func (r *request) machineOf(uuid string, macs []string) *node.Node {
	if uuid != "" {
		n, _ := r.s.cfg.Reader.Node(strings.ToLower(uuid))
		return n
	}
	found := r.nodesOf(macs)
	if len(found) > 1 {
		r.s.cfg.Logger.Warn("a machine's MAC addresses belong to two nodes, so it is taken for neither: delete the wrong port",
			"nodes", []string{found[0].UUID, found[1].UUID}, "macs", macs[:min(len(macs), 8)])
	}
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// nodesOf returns the nodes that the MAC addresses of one machine identify.
func (r *request) nodesOf(macs []string) (found []*node.Node) {
	var seen []string
	for _, mac := range macs {
		k, _ := r.s.cfg.Reader.Holder("mac/" + mac)
		p, ok := persistence.One[inventory.Port](r.s.cfg.Reader, k.ID)
		if !ok || inventory.SharedMAC(mac) || slices.Contains(seen, p.NodeUUID) {
			continue
		}
		seen = append(seen, p.NodeUUID)
		if !inventory.Identifies(macs, persistence.Of[inventory.Port](r.s.cfg.Reader, p.NodeUUID)) {
			r.s.cfg.Logger.Warn("a machine has a locally administered MAC address of a node but none of its factory addresses, so it is not taken for that node: correct the node's ports",
				"node", p.NodeUUID, "mac", mac)
		} else if n, ok := r.s.cfg.Reader.Node(p.NodeUUID); ok {
			found = append(found, n)
		}
	}
	return found
}
