// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"cmp"
	"slices"

	"ferrite/node"
)

// Requests about virtual interfaces (VIFs) of a node. Which of its ports or port groups one is attached to is chosen by the node's owner.
type (
	// AttachVIF attaches a VIF to a free port or port group.
	AttachVIF struct {
		VIF             string
		Port, Portgroup string // UUID of the required port or group, "" = any
		PhysicalNetwork string // the VIF's network; "" = unknown, so any matches

		Networks []string `json:",omitzero"` // the VIF's networks according to Neutron; they replace PhysicalNetwork
		Cabled   bool     `json:",omitzero"` // Neutron configures the switch, so it must be able to locate the port

		Actions      []NetworkAction // of the instance's network traits; none = the best free place
		NetworkName  string          // for their filters
		NetworkTags  []string
		NewPortgroup string // UUID for a dynamic port group
	}
	// DetachVIF detaches a VIF.
	DetachVIF struct{ VIF string }
)

// MsgName names the message.
func (AttachVIF) MsgName() string { return "AttachVIF" }

// MsgName names the message.
func (DetachVIF) MsgName() string { return "DetachVIF" }

// tenantVIF is the key of internal_info that names the VIF, as in Ironic.
const tenantVIF = "tenant_vif_port_id"

// VIFs returns the VIFs attached to ports and port groups.
func VIFs(ports []*Port, groups []*Portgroup) (ids []string) {
	for _, p := range plugs(ports, groups) {
		if p.vif != "" {
			ids = append(ids, p.vif)
		}
	}
	return ids
}

// Change returns the update of the port or port group to which the VIF is attached.
func (m AttachVIF) Change(at Around) (Change, error) {
	if err := locked(at.Node); err != nil {
		return nil, err
	}
	if p, attached := holder(at, m.VIF); attached {
		return nil, no(node.Conflict, "Unable to attach VIF because VIF %s is already attached to Ironic %s %s", m.VIF, p.kind(), p.uuid)
	}
	free := m.free(plugs(at.Ports, at.Groups))
	if len(free) == 0 {
		return nil, no(node.Invalid, "Unable to attach VIF %s, not enough free physical ports.%s", m.VIF, m.needs())
	}
	if len(m.Actions) > 0 && m.Port+m.Portgroup == "" {
		return m.byActions(free)
	}
	best := slices.MaxFunc(free, func(a, b plug) int { // the oldest wins a tie
		return cmp.Or(yes(m.in(a), m.in(b)), yes(a.group, b.group), yes(a.pxe, b.pxe))
	})
	return best.change(m.VIF), nil
}

// Change returns the update of the port or port group to which the VIF was attached.
func (m DetachVIF) Change(at Around) (Change, error) {
	if err := locked(at.Node); err != nil {
		return nil, err
	}
	if p, attached := holder(at, m.VIF); attached {
		return p.change(""), nil
	}
	return nil, m.notAttached(at)
}

func (m DetachVIF) notAttached(at Around) error {
	return no(node.Invalid, "Unable to detach VIF %s from node %s because it is not attached to it.", m.VIF, at.Node.UUID)
}

// Detachment is the change that takes one VIF off its port or port group, with the records that this change can affect.
type Detachment struct {
	VIF    string
	Change Change
	At     Around
}

// DetachAll returns a detachment for each VIF of a node.
func DetachAll(at Around) (all []Detachment) {
	members, groups := map[string][]*Port{}, map[string][]*Portgroup{}
	for _, p := range at.Ports {
		if p.PortgroupUUID != "" {
			members[p.PortgroupUUID] = append(members[p.PortgroupUUID], p)
		}
	}
	for _, g := range at.Groups {
		groups[g.UUID] = []*Portgroup{g}
	}
	for _, p := range plugs(at.Ports, at.Groups) {
		if p.vif == "" {
			continue
		}
		group := p.in
		if p.group {
			group = p.uuid
		}
		all = append(all, Detachment{p.vif, p.change(""), Around{Node: at.Node, Ports: members[group], Groups: groups[group]}})
	}
	return all
}

// in reports whether a port or group is known to be in the VIF's network.
func (m AttachVIF) in(p plug) bool {
	if len(m.Networks) > 0 {
		return slices.Contains(m.Networks, p.network)
	}
	return m.PhysicalNetwork != "" && p.network == m.PhysicalNetwork
}

// suits reports whether a port may carry the VIF, alone or in its group.
func (m AttachVIF) suits(p plug) bool {
	return (p.located || !m.Cabled) && (m.in(p) || p.network == "" || m.PhysicalNetwork == "" && len(m.Networks) == 0)
}

// free returns the ports and groups that the VIF may use. A group is taken as a whole, unless one of its ports has a VIF already: then the
// others may have one each.
func (m AttachVIF) free(all []plug) (free []plug) {
	split, whole := map[string]bool{}, map[string]plug{} // groups by UUID
	for _, p := range all {
		switch {
		case p.group:
			whole[p.uuid] = p
		case p.vif != "":
			split[p.in] = true
		}
	}
	usable := map[string]bool{} // groups with a port that is in the right network
	for _, p := range all {
		if p.group || p.vif != "" || !m.suits(p) {
			continue
		}
		of := whole[p.in]
		alone := p.in == "" || of.vif == "" && of.standalone && (split[p.in] || m.Port == p.uuid)
		usable[p.in] = usable[p.in] || p.in != ""
		if alone && m.Portgroup == "" && (m.Port == "" || m.Port == p.uuid) {
			free = append(free, p)
		}
	}
	for _, p := range all {
		if p.group && p.vif == "" && usable[p.uuid] && !split[p.uuid] && m.Port == "" && (m.Portgroup == "" || m.Portgroup == p.uuid) {
			free = append(free, p)
		}
	}
	return free
}

// plug is a place for a VIF: a port or a port group.
type plug struct {
	uuid, vif  string
	network    string // physical network, "" = not known
	group, pxe bool
	in         string // UUID of the group that a port is in
	standalone bool   // the ports of a group may have VIFs of their own
	change     func(vif string) Change

	address, category, vendor string
	groupable                 bool // a port that may join a dynamic port group
	located                   bool // a port that has a local_link_connection, or an InfiniBand port, which needs none
}

func (p plug) kind() string {
	if p.group {
		return "Portgroup"
	}
	return "Port"
}

func plugs(ports []*Port, groups []*Portgroup) (all []plug) {
	networks := map[string]string{} // of groups: that of their ports
	for _, x := range ports {
		networks[x.PortgroupUUID] = cmp.Or(networks[x.PortgroupUUID], x.PhysicalNetwork)
		all = append(all, plug{
			uuid: x.UUID, vif: attachedVIF(x.InternalInfo), network: x.PhysicalNetwork, pxe: x.PXEEnabled, in: x.PortgroupUUID,
			address: x.Address, category: x.Category, vendor: x.Vendor, groupable: x.DynamicPortgroup && x.PortgroupUUID == "",
			located: len(x.LocalLinkConnection) > 0 || clientID(x) != "",
			change: func(vif string) Change {
				want := *x
				want.InternalInfo = withVIF(x.InternalInfo, vif)
				return untold{PortRules.Change(Update[Port]{&want, []string{"internal_info"}})}
			},
		})
	}
	for _, x := range groups {
		all = append(all, plug{
			uuid: x.UUID, vif: attachedVIF(x.InternalInfo), network: cmp.Or(networks[x.UUID], x.PhysicalNetwork), group: true, pxe: true, standalone: x.StandalonePorts,
			address: x.Address, category: x.Category,
			change: func(vif string) Change {
				if x.Dynamic && vif == "" {
					return deleteGroup(x.UUID)
				}
				want := *x
				want.InternalInfo = withVIF(x.InternalInfo, vif)
				return untold{PortgroupRules.Change(Update[Portgroup]{&want, []string{"internal_info"}})}
			},
		})
	}
	return all
}

// attachedVIF names the virtual interface that a tenant has there, "" = none.
func attachedVIF(internal map[string]any) string {
	vif, _ := internal[tenantVIF].(string)
	return vif
}

func withVIF(internal map[string]any, vif string) map[string]any {
	if vif == "" {
		return node.Without(internal, tenantVIF)
	}
	return node.With(internal, tenantVIF, vif)
}

// yes compares two booleans; true is greater.
func yes(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	default:
		return -1
	}
}

// untold is a change that Ironic sends no notifications of.
type untold struct{ Change }

func (c untold) Step(env node.Env, at Around, old any) (Outcome, error) {
	o, err := c.Change.Step(env, at, old)
	o.Notices = nil
	return o, err
}
