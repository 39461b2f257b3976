// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"slices"

	"ferrite/cluster"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// While none of a node's own conductors takes it, another one with its hardware type stands in for power and
// maintenance (L4).

// standIns returns the View of the conductors that take nodes now, and lack the least of a node's drivers.
// It returns nil if all have the same drivers, or if none has the hardware type.
func standIns(v *cluster.View, n *node.Node) *cluster.View {
	v = v.AmongTakers(n.ConductorGroup, func(d cluster.Drivers) int { return fit(d, n) })
	if v.Drivers == nil || fit(v.Drivers, n) == 0 {
		return nil
	}
	return v
}

// needsOwnConductor reports whether a node has work besides a power action, which a missing driver could make fail.
func needsOwnConductor(n *node.Node) bool {
	runsMore := n.Intent != nil && !n.Intent.IsPowerAction()
	return runsMore || n.Paused != nil || n.Forgotten() || n.CleanUp().Open()
}

// standIn names the conductor that stands in for those of a node; "" = none can.
func (p *Placement) standIn(v *cluster.View, n *node.Node) string {
	able := standIns(v, n)
	if able == nil || needsOwnConductor(n) {
		return ""
	}
	if n.Intent != nil && !hasInterface(able.Drivers, n, "power") {
		return ""
	}
	return p.hashed(able, n)
}

// HasStandIn reports whether a node's owner only stands in.
func (p *Placement) HasStandIn(n *node.Node) bool {
	v := p.View()
	return v.DriversDiffer() && p.hashed(Among(v, n), n) == "" && p.standIn(v, n) != ""
}

// ownerFor names the conductor that runs a request for a node; "" = none.
func (p *Placement) ownerFor(n *node.Node, m node.Msg) string {
	if p.HasStandIn(n) && !suitsStandIn(m) {
		return ""
	}
	return p.Owner(n)
}

// standInFields are those that a PATCH may change at a stand-in. Power control depends on the login in driver_info.
var standInFields = []string{"maintenance", "maintenance_reason", "driver_info"}

func suitsStandIn(m node.Msg) bool {
	switch m := m.(type) {
	case node.SetPower, node.KeepOff, node.RestorePower, node.SetMaintenance:
		return true
	case node.UpdateNode:
		return !slices.ContainsFunc(m.Changed, func(field string) bool { return !slices.Contains(standInFields, field) })
	default:
		return false
	}
}

// Lacking names the interfaces of a node that its own conductors have, and a stand-in would lack; "" = there are none.
func Lacking(v *cluster.View, n *node.Node) string {
	able := standIns(v, n)
	if able == nil {
		return ""
	}

	own := Among(v, n).Drivers
	var names []string
	for _, kind := range byNeed {
		if hasInterface(own, n, kind) && !hasInterface(able.Drivers, n, kind) {
			names = append(names, kind+" interface "+n.Interfaces[kind])
		}
	}
	return prose.And(names)
}
