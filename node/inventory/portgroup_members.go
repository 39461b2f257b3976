// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"time"

	"ferrite/node"
)

// standalone reports whether a port is used on its own, which some port groups forbid.
func standalone(p *Port) bool { return p.PXEEnabled || attachedVIF(p.InternalInfo) != "" }

// mayJoin refuses a port that its group cannot have.
func mayJoin(at Around, p *Port) error {
	if p.PortgroupUUID == "" {
		return nil
	}
	for _, g := range at.Groups {
		if g.UUID == p.PortgroupUUID && g.Dynamic && attachedVIF(p.InternalInfo) != "" {
			return no(node.Conflict, "Port %s has a VIF of its own and cannot join dynamic port group %s. Detach that VIF first.", p.UUID, g.UUID)
		}
		if g.UUID == p.PortgroupUUID && !g.StandalonePorts && standalone(p) {
			return no(node.Conflict, "Port group %s does not support standalone ports: wanted port %s with pxe_enabled false and no VIF.", g.UUID, p.UUID)
		}
	}
	return together(at, p)
}

// fitsMembers refuses to forbid standalone ports in a group that has one.
func fitsMembers(at Around, g *Portgroup) error {
	for _, p := range at.Ports {
		if p.PortgroupUUID == g.UUID && !g.StandalonePorts && standalone(p) {
			return no(node.Conflict, "standalone_ports_supported of port group %s cannot be false: its port %s has pxe_enabled or a VIF. Change that port first.", g.UUID, p.UUID)
		}
	}
	return nil
}

// moveMembers gives a group's new physical network to its ports. They cannot change one by one, because they must always agree.
func moveMembers(at Around, old, next *Portgroup, now time.Time) (changed []*Port) {
	if old.PhysicalNetwork == next.PhysicalNetwork {
		return nil
	}
	for _, p := range at.Ports {
		if p.PortgroupUUID == next.UUID && p.PhysicalNetwork != next.PhysicalNetwork {
			moved := *p
			moved.PhysicalNetwork, moved.UpdatedAt = next.PhysicalNetwork, now
			changed = append(changed, &moved)
		}
	}
	return changed
}
