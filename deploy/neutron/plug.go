// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"ferrite/node/inventory"
)

// Keys of binding:profile.
const (
	keyLinks   = "local_link_information"
	keyGroup   = "local_group_information"
	keyPhysnet = "physical_network"
)

// plug is a port or port group of the machine, as a Neutron port is to describe it.
type plug struct {
	uuid     string
	vif      string // the tenant's port; "" = none is attached
	address  string // "" = a group without one
	profile  attrs
	clientID string // of an InfiniBand card
}

// plugs returns those of all ports and groups.
func plugs(r inventory.Records) (all []plug) {
	members := map[string][]*inventory.Port{}
	for _, p := range r.Ports {
		all = append(all, portPlug(p))
		members[p.PortgroupUUID] = append(members[p.PortgroupUUID], p)
	}
	for _, g := range r.Groups {
		links, physnet, properties := []any{}, "", attrs{}
		for _, p := range members[g.UUID] {
			links, physnet = append(links, linkOf(p)), cmp.Or(physnet, p.PhysicalNetwork)
		}
		for key, value := range g.Properties {
			if !strings.HasPrefix(key, "bond") {
				key = "bond_" + key
			}
			properties[key] = value
		}
		group := attrs{"id": g.UUID, "name": nil, "bond_mode": g.Mode, "bond_properties": properties}
		if g.Name != "" {
			group["name"] = g.Name
		}
		profile := profileOf(links, cmp.Or(physnet, g.PhysicalNetwork))
		profile[keyGroup] = group
		all = append(all, plug{uuid: g.UUID, vif: tenantVIF(g.InternalInfo), address: g.Address, profile: profile})
	}
	return all
}

// attached returns the plugs that have a VIF.
func attached(r inventory.Records) []plug {
	return slices.DeleteFunc(plugs(r), func(p plug) bool { return p.vif == "" })
}

func portPlug(p *inventory.Port) plug {
	clientID, _ := p.Extra["client-id"].(string)
	return plug{p.UUID, tenantVIF(p.InternalInfo), p.Address, profileOf([]any{linkOf(p)}, p.PhysicalNetwork), clientID}
}

func linkOf(p *inventory.Port) attrs {
	if p.LocalLinkConnection == nil {
		return attrs{}
	}
	return p.LocalLinkConnection
}

func profileOf(links []any, physnet string) attrs {
	profile := attrs{keyLinks: links}
	if physnet != "" {
		profile[keyPhysnet] = physnet
	}
	return profile
}

func tenantVIF(internal map[string]any) string {
	id, _ := internal["tenant_vif_port_id"].(string)
	return id
}

// wiredAs reports whether a port's profile names the plug's switch ports. Mechanism drivers may add keys of their own.
func (p *port) wiredAs(to plug) bool {
	for _, key := range []string{keyLinks, keyGroup, keyPhysnet} {
		has, errHas := json.Marshal(p.Profile[key])
		wanted, errWanted := json.Marshal(to.profile[key])
		if errHas != nil || errWanted != nil || string(has) != string(wanted) {
			return false
		}
	}
	return true
}

// sharesLink reports whether a port's profile names one of the plug's switch ports.
func (p *port) sharesLink(with plug) bool {
	has, wanted := switchPorts(p.Profile), switchPorts(with.profile)
	return slices.ContainsFunc(has, func(name string) bool { return slices.Contains(wanted, name) })
}

func switchPorts(profile attrs) (names []string) {
	links, _ := profile[keyLinks].([]any)
	for _, link := range links {
		if at, _ := link.(attrs); at["port_id"] != nil {
			names = append(names, strings.ToLower(fmt.Sprint(at["switch_id"], "/", at["port_id"])))
		}
	}
	return names
}

// hasAddress reports whether a port has the plug's MAC address, or the plug has none.
func (p *port) hasAddress(of plug) bool {
	return of.address == "" || strings.EqualFold(p.MAC, of.address)
}
