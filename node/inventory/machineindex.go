// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"net/netip"
	"slices"

	"ferrite/node"
)

// MachineIndex finds nodes by what their machines show.
type MachineIndex interface {
	// Holders returns other nodes whose records have a value of some identities. Of a value that many have, it returns some.
	Holders(n *node.Node, identities ...node.Identity) []*node.Node
	// AtAddress returns nodes whose BMC has an address. Of many, it returns some.
	AtAddress(bmc netip.Addr) []*node.Node
}

// OwnCards returns the MAC addresses that identify a node's machine. It leaves out the ports that were made from a BMC's list, because
// that BMC may be another machine's.
func OwnCards(n *node.Node, ports []*Port) (macs []string) {
	provisional, _ := n.DriverInternalInfo[node.PreCreatedPorts].([]any)
	for _, p := range ports {
		if p.Identifying() && !slices.Contains(provisional, any(p.Address)) {
			macs = append(macs, p.Address)
		}
	}
	return macs
}
