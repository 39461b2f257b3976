// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// Default is the interface that a new node of this hardware type gets when it names none: the configured one where the type supports
// it, else a preferred one, else the first supported one; "" = none. A stand-in is passed over, except for a network without Neutron.
func (p *Policy) Default(h HardwareType, kind string) string {
	s := h.Supported(kind, p.Enabled)
	if c := p.Defaults[kind]; c != "" && slices.Contains(s, c) {
		return c
	}
	if p.PreferRepair && slices.Contains(s, h.ForRepair[kind]) {
		return h.ForRepair[kind]
	}
	expectsReal := kind != "network" || p.PreferReal && p.Neutron
	if len(s) > 1 && s[0] == h.StandIns[kind] && expectsReal {
		return s[1]
	}
	if len(s) == 0 {
		return ""
	}
	return s[0]
}

// HasUnchosenDeploy reports whether a node still has the deploy interface "fake" that a release before 0.10.0 gave it for lack of a
// ramdisk (F5). Settings that give new nodes the same interface count as a choice.
func (p *Policy) HasUnchosenDeploy(n *Node) bool {
	h, _ := p.Types.Find(n.Driver)
	return n.ProvisionalDeploy && p.Default(h, "deploy") != n.Interfaces["deploy"]
}
