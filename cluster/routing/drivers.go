// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"maps"
	"slices"

	"ferrite/cluster"
	"ferrite/node"
)

// byNeed are the kinds of interface, first those that a machine can least do without. The order matters only for a node whose interfaces
// no conductor has in full.
var byNeed = []string{"power", "firmware", "management", "bios", "raid", "network", "storage", "deploy", "boot", "inspect", "rescue", "console", "vendor"}

// DriversOf returns the hardware types and interfaces that a policy enables.
func DriversOf(p *node.Policy) cluster.Drivers {
	d := cluster.Drivers{cluster.Hardware: p.HardwareTypes}
	maps.Copy(d, p.Enabled)
	return d
}

// Among returns the View of the conductors that may own a node: those of its group that have its hardware type and interfaces (L4). If none
// has them all, these are the conductors that lack the least. They keep the node's record, and refuse what needs a missing driver.
func Among(v *cluster.View, n *node.Node) *cluster.View {
	if !v.DriversDiffer() {
		return v
	}
	return v.Among(n.ConductorGroup, func(d cluster.Drivers) int { return fit(d, n) })
}

// fit is the higher, the less of a node's drivers are missing; 0 = its hardware type is.
func fit(d cluster.Drivers, n *node.Node) int {
	if !d.Has(cluster.Hardware, n.Driver) {
		return 0
	}

	score := 1
	for _, kind := range byNeed {
		score *= 2
		if hasInterface(d, n, kind) {
			score++
		}
	}
	return score
}

func hasInterface(d cluster.Drivers, n *node.Node, kind string) bool {
	name := n.Interfaces[kind]
	return name == "" || d.Has(kind, name) // a new node gets the missing ones from its owner
}

// PolicyFor returns own with the hardware types and interfaces of a node's conductors, so that any API judges a request as they would.
// Only own may decide what is sent to a machine.
func PolicyFor(v *cluster.View, n *node.Node, own *node.Policy) *node.Policy {
	d := Among(v, n).Drivers
	if d == nil {
		return own
	}
	p := *own
	p.HardwareTypes, p.Enabled = d[cluster.Hardware], d
	return &p
}

// PolicyFor is the function of that name for the View that places nodes.
func (p *Placement) PolicyFor(n *node.Node, own *node.Policy) *node.Policy {
	return PolicyFor(p.View(), n, own)
}

// patched returns what decides a node's place after a PATCH. Interfaces that are reset get the defaults of the new owner.
func patched(u node.UpdateNode) *node.Node {
	if !u.ResetInterfaces {
		return u.Want
	}
	n := u.Want.Clone()
	n.Interfaces = maps.Clone(n.Interfaces)
	maps.DeleteFunc(n.Interfaces, func(kind, _ string) bool { return !slices.Contains(u.Changed, kind+"_interface") })
	return n
}

// placedAlike reports whether two versions of a node agree in all fields that determine placement.
func (p *Placement) placedAlike(a, b *node.Node) bool {
	sameDrivers := a.Driver == b.Driver && maps.Equal(a.Interfaces, b.Interfaces)
	return sameDrivers && a.ConductorGroup == b.ConductorGroup && p.drivers.Endpoint(a) == p.drivers.Endpoint(b)
}
