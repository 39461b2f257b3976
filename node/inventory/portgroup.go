// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"time"

	"ferrite/internal/text/prose"
	"ferrite/node"
)

// Portgroup is a set of a node's bonded ports (spec api-endpoints.md, portgroups). The node's owner writes it (S2).
type Portgroup struct {
	UUID            string
	NodeUUID        string         `patch:"node_uuid"`
	Address         string         `patch:"address"` // MAC, lower case with colons; unique, "" = none
	Name            string         `patch:"name"`    // unique, "" = none
	Mode            string         `patch:"mode"`    // of bonding: "active-backup" by default
	Properties      map[string]any `patch:"properties"`
	StandalonePorts bool           `patch:"standalone_ports_supported"` // true by default
	PhysicalNetwork string         `patch:"physical_network"`
	Category        string         `patch:"category"`
	Extra           map[string]any `patch:"extra"`
	InternalInfo    map[string]any `patch:"internal_info"` // written only by the conductor
	Dynamic         bool           // made by a network interface, not by a user
	CreatedAt       time.Time
	UpdatedAt       time.Time

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// BlankPortgroup returns a port group with default values.
func BlankPortgroup() *Portgroup { return &Portgroup{Mode: "active-backup", StandalonePorts: true} }

// PortgroupRules are the rules for port groups. A group with ports cannot be deleted; moving it is restricted like rewiring a port.
var PortgroupRules = resource(Resource[Portgroup]{
	Object: "portgroup", Title: "Portgroup",
	Head: func(x *Portgroup) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
	Unique: func(x *Portgroup) (u []string) {
		if x.Address != "" {
			u = append(u, "groupmac/"+x.Address)
		}
		if x.Name != "" {
			u = append(u, "groupname/"+x.Name)
		}
		return u
	},
	Taken: map[string]string{"groupmac": "A portgroup with MAC address %s already exists.", "groupname": "A portgroup with name %s already exists."},
	Settle: func(at Around, x *Portgroup) error {
		if x.Rev == 0 { // a new one
			x.NodeUUID = at.Node.UUID
		}
		if x.Address == "" {
			return nil
		}
		mac, err := NormalizeMAC(x.Address)
		if err != nil {
			return no(node.Invalid, "%s", err)
		}
		x.Address = mac
		return nil
	},
	Cascade: moveMembers,
	Allow: func(at Around, old, next *Portgroup) error {
		if old == nil {
			return nil
		}
		if err := locked(at.Node); err != nil {
			return err
		}
		in := slices.ContainsFunc(at.Ports, func(p *Port) bool { return p.PortgroupUUID == old.UUID })
		switch {
		case next == nil && in:
			return no(node.Invalid, "Cannot complete the requested action because portgroup %s contains ports.", old.UUID)
		case next == nil, at.Node.Maintenance, slices.Contains(wiring, at.Node.ProvisionState):
		case old.Address != next.Address, old.NodeUUID != next.NodeUUID, old.PhysicalNetwork != next.PhysicalNetwork:
			return no(node.Conflict, "Portgroup %s can not have its address, node or physical network changed while node %s is in state %q: wanted one of %s, or maintenance.",
				old.UUID, at.Node.UUID, at.Node.ProvisionState, prose.OneOf(wiring))
		}
		if next == nil {
			return nil
		}
		if next.NodeUUID != old.NodeUUID && in {
			return no(node.Invalid, "Portgroup %s cannot move to another node: it contains ports.", old.UUID)
		}
		return fitsMembers(at, next)
	},
})
