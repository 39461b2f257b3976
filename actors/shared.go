// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"net/netip"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/rootdevice"
)

// Machines reports which nodes share a machine, across all conductors (S15).
type Machines interface {
	inventory.MachineIndex

	// Shared names the other nodes that share n's machine, "" = none.
	Shared(n *node.Node) string
	// SameMachine and SameBMC are those of node.Kin.
	SameMachine(n *node.Node) []*node.Node
	SameBMC(n *node.Node) []*node.Node
	// KnownByOtherProtocol reports whether a node knows a machine at the host of n's BMC by another protocol.
	KnownByOtherProtocol(n *node.Node) bool
	// DiskUsers is flowplan.Fleet.Users.
	DiskUsers(n *node.Node, disk *rootdevice.Device) []*node.Node
	// Unsure reports whether more nodes may still turn out to share a machine.
	Unsure() bool
}

// noSharing is the Machines of a fleet in which every node has a machine of its own.
type noSharing struct{}

func (noSharing) Shared(*node.Node) string                          { return "" }
func (noSharing) SameMachine(*node.Node) []*node.Node               { return nil }
func (noSharing) SameBMC(*node.Node) []*node.Node                   { return nil }
func (noSharing) Holders(*node.Node, ...node.Identity) []*node.Node { return nil }
func (noSharing) KnownByOtherProtocol(*node.Node) bool              { return false }
func (noSharing) AtAddress(netip.Addr) []*node.Node                 { return nil }
func (noSharing) Unsure() bool                                      { return false }

func (noSharing) DiskUsers(*node.Node, *rootdevice.Device) []*node.Node { return nil }

// Retell rechecks a node against Machines.
func (f *Fleet) Retell(uuid string) { f.post(uuid, nil, &retold{}) }

// locate returns the address that the BMC's host name resolves to for the node's commands, "" = no host name.
func (f *Fleet) locate(n *node.Node) string {
	d := f.driver(n, "power")
	if d == nil || d.Locate == nil {
		return ""
	}
	at := d.Locate(f.ctx, n)
	if !at.IsValid() {
		return ""
	}
	return at.String()
}

// located returns the node with the address and the machine to which its commands go now. The record of an operation lacks them if it
// has begun before the first reading, and that would hide the other nodes of its machine from the gate (G2, I6).
func (f *Fleet) located(n *node.Node) *node.Node {
	present := *f.withPresentMachine(n)
	present.Resolved = cmp.Or(f.locate(n), n.Resolved)
	return &present
}

func (f *Fleet) withPresentMachine(n *node.Node) *node.Node {
	now, _ := f.cfg.Store.Node(n.UUID)
	return n.WithMachineOf(now)
}
