// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// Default is the interface that a new node of this hardware type gets when it names none: the configured one where the type supports
// it, else a preferred one, else the first supported one; "" = none. A stand-in is passed over if another could work. driverInfo is
// the node's, nil = the default for all nodes.
func (p *Policy) Default(h HardwareType, kind string, driverInfo map[string]any) string {
	s := h.Supported(kind, p.Enabled)
	if c := p.Defaults[kind]; c != "" && slices.Contains(s, c) {
		return c
	}
	if p.PreferRepair && slices.Contains(s, h.ForRepair[kind]) {
		return h.ForRepair[kind]
	}
	if len(s) > 1 && s[0] == h.StandIns[kind] && p.expectsReal(kind, driverInfo) {
		return s[1]
	}
	if len(s) == 0 {
		return ""
	}
	return s[0]
}

// expectsReal reports whether the settings or a node's driver_info call for an interface of a kind that does the work.
func (p *Policy) expectsReal(kind string, driverInfo map[string]any) bool {
	if kind == "network" {
		return p.PreferReal && p.Neutron
	}
	return p.PreferReal || p.namesRamdisk(driverInfo)
}

// namesRamdisk reports whether the settings or a node's driver_info name a ramdisk with an agent.
func (p *Policy) namesRamdisk(driverInfo map[string]any) bool {
	has := func(key string) bool { return Text(driverInfo[key]) != "" }
	hasPair := has("deploy_kernel") && has("deploy_ramdisk")
	iso, _ := AgentISO(driverInfo, "deploy_iso")
	return p.Ramdisk || iso != "" || hasPair
}

// IsProvisional reports whether a deploy interface that Default has returned is a stand-in which the settings have not chosen.
func (p *Policy) IsProvisional(h HardwareType, deploy string) bool {
	return deploy != "" && deploy == h.StandIns["deploy"] && deploy != p.Defaults["deploy"]
}

// Successor returns the deploy interface that could replace a node's provisional one, because a ramdisk has been named since; "" = none.
func (p *Policy) Successor(n *Node) string {
	if !n.ProvisionalDeploy || !p.namesRamdisk(n.DriverInfo) {
		return ""
	}
	h, _ := p.Types.Find(n.Driver)
	if next := p.Default(h, "deploy", n.DriverInfo); next != n.Interfaces["deploy"] {
		return next
	}
	return ""
}
