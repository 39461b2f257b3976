// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package recognize

import (
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/protection"
)

// NeedsInventory reports whether Compare reads the node's inventory, because the record of its machine lacks something.
func NeedsInventory(n *node.Node) bool {
	return n.Machine == nil || n.Machine.Agent == nil || n.KnownDisks() == ""
}

// Compare refuses an agent that runs on another machine than that of at.Node, with a *node.StrayError. reported is its inventory.
func Compare(at inventory.Around, drivers node.Drivers, reported map[string]any) (*node.AgentSeen, error) {
	n := at.Node
	now, was := read(reported), lastReport(at)

	agent := protection.Agent{Mark: now.mark(), AcceptUnknown: at.AcceptUnknown}
	agent.Sighting = protection.Sighting{
		Signs: node.Signs{Cards: now.macs},
		Agent: &protection.AgentReport{
			AgentIdentity: now.AgentIdentity, Disks: now.disks, Was: was.AgentIdentity, WasDisks: was.disks,
			AtBMC: at.Machines.AtAddress, PortHolder: at.PortHolder,
		},
		Node: n, Ports: inventory.OwnCards(n, at.Ports), Drivers: drivers,
		Holders: at.Machines.Holders(n, node.Identity{Serial: now.Serial}),
	}
	agent.Facts = func() string {
		if was.Serial == "" && was.disks == "" {
			return "The agent reports " + now.String()
		}
		return "The agent reports " + now.String() + "; the record has " + was.String()
	}
	return agent.Admit()
}

// lastReport returns what the last agent on the node's machine has said.
func lastReport(at inventory.Around) (was report) {
	if NeedsInventory(at.Node) && at.Hardware != nil && !at.Hardware.ByBMC() {
		was = read(at.Hardware.Inventory)
	}
	if agent := at.Node.Machine.Copy().Agent; agent != nil {
		was.AgentIdentity = *agent
	}
	if disks := at.Node.KnownDisks(); disks != "" {
		was.disks = disks
	}
	return was
}
