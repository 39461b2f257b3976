// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"net/netip"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"ferrite/node"
)

// This file finds the node whose machine another node has reached.

// notePort remembers the port in the address of a BMC. mu is held.
func (e *SharedBMCs) notePort(bmc string) {
	port, err := strconv.ParseUint(bmc[strings.LastIndexByte(bmc, ':')+1:], 10, 16)
	if err == nil {
		e.ports[uint16(port)] = struct{}{}
	}
}

// AtAddress returns nodes whose BMC has an address, with any port. Of many, it returns some.
func (e *SharedBMCs) AtAddress(bmc netip.Addr) (found []*node.Node) {
	var uuids []string
	e.mu.RLock()
	for port := range e.ports {
		listed := e.behind[xxhash.Sum64String(netip.AddrPortFrom(bmc, port).String())]
		uuids = append(uuids, listed[:min(len(listed), mostHolders-len(uuids))]...)
	}
	e.mu.RUnlock()

	for _, uuid := range uuids {
		if n, ok := e.store.Node(uuid); ok && e.drivers.BMCAddress(n) == bmc {
			found = append(found, n)
		}
	}
	return found
}

// noteIntruder lists a node if it has reached the machine of another; nil = the node is gone. mu is held.
func (e *SharedBMCs) noteIntruder(uuid string, n *node.Node) {
	if n != nil && n.Intrudes() != "" {
		e.intruders[uuid] = n
	} else {
		delete(e.intruders, uuid)
	}
}

// Intruders returns, by the UUID of a node, the other nodes whose agent or address has reached its machine.
func (e *SharedBMCs) Intruders() map[string][]*node.Node {
	e.mu.RLock()
	defer e.mu.RUnlock()
	if len(e.intruders) == 0 {
		return nil
	}

	byHolder := map[string][]*node.Node{}
	for _, n := range e.intruders {
		byHolder[n.Intrudes()] = append(byHolder[n.Intrudes()], n)
	}
	return byHolder
}
