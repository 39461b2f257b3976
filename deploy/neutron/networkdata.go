// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"

	"ferrite/internal/openstack"
	"ferrite/node/inventory"
	"ferrite/node/inventory/hostaddr"
)

// maxNetworkData bounds the bytes of a document. A tenant chooses how many addresses and routes a port has.
const maxNetworkData = 32 << 10

// networkData is OpenStack's network_data.json, with static addresses.
type networkData struct {
	Links    []attrs `json:"links"`
	Networks []attrs `json:"networks"`
	Services []attrs `json:"services"`
}

// addressing is what Neutron shows of a subnet's addresses.
type addressing struct {
	CIDR    netip.Prefix `json:"cidr"`
	Gateway netip.Addr   `json:"gateway_ip"`
	DNS     []netip.Addr `json:"dns_nameservers"`
	Routes  []hostRoute  `json:"host_routes"`
}

type hostRoute struct {
	Destination netip.Prefix `json:"destination"`
	NextHop     netip.Addr   `json:"nexthop"`
}

// connection is a Neutron port with the card, or the bond of cards, that uses it.
type connection struct {
	port    string
	address string // "" = a bond without one, which takes the Neutron port's
	bond    attrs  // its settings; nil = it is a single card
	members []string
}

// InstanceNetwork implements bmc.NetworkDescriber.
func (d *driver) InstanceNetwork(ctx context.Context, r inventory.Records) (map[string]any, error) {
	ctx, cancel := d.service.Deadline(ctx)
	defer cancel()
	var all []connection
	for _, at := range attached(r) {
		to := connection{port: at.vif, address: at.address}
		if group, ok := at.profile[keyGroup].(attrs); ok {
			to.bond, _ = group["bond_properties"].(attrs)
			to.bond["bond_mode"] = group["bond_mode"]
		}
		for _, p := range r.Ports {
			if p.PortgroupUUID == at.uuid {
				to.members = append(to.members, p.Address)
			}
		}
		all = append(all, to)
	}
	return d.describe(ctx, all)
}

// describe returns the network data of connections, with the types of decoded JSON; nil = none of them has an address.
func (c *client) describe(ctx context.Context, all []connection) (map[string]any, error) {
	doc := networkData{Services: []attrs{}}
	subnets := map[string]*addressing{}
	for _, to := range all {
		p, err := c.port(ctx, to.port)
		if err != nil {
			return nil, err
		}
		in, err := c.network(ctx, p.NetworkID)
		if err != nil {
			return nil, err
		}
		for _, ip := range p.FixedIPs {
			if subnets[ip.SubnetID] != nil {
				continue
			}
			var answer struct{ Subnet addressing }
			if err := c.service.Do(ctx, openstack.Call{Method: http.MethodGet, Path: "subnets/" + url.PathEscape(ip.SubnetID)}, &answer); err != nil {
				return nil, err
			}
			subnets[ip.SubnetID] = &answer.Subnet
		}
		doc.addAddresses(doc.addLink(to, p, in.MTU), p, subnets)
	}
	if len(doc.Networks) == 0 {
		return nil, nil
	}
	text, err := json.Marshal(doc)
	if err != nil || len(text) > maxNetworkData {
		return nil, err // the machine is left to DHCP, or to the data that it was given
	}
	var decoded map[string]any
	err = json.Unmarshal(text, &decoded)
	return hostaddr.ForReaders(decoded), err
}

// addLink adds a card or a bond, and returns its ID. IDs are short, because some readers name a device after them.
func (d *networkData) addLink(to connection, p *port, mtu int) string {
	add := func(link attrs, kind, address string) string {
		id := fmt.Sprint("iface", len(d.Links))
		link["id"], link["type"], link["ethernet_mac_address"] = id, kind, address
		if mtu > 0 {
			link["mtu"] = mtu
		}
		d.Links = append(d.Links, link)
		return id
	}
	link, kind := attrs{"vif_id": p.ID}, "phy"
	if to.bond != nil {
		members := []string{}
		for _, address := range to.members {
			members = append(members, add(attrs{}, "phy", address))
		}
		maps.Copy(link, to.bond)
		link["bond_links"], kind = members, "bond"
	}
	return add(link, kind, cmp.Or(to.address, p.MAC))
}

// addAddresses adds those of a port. A reader fails at a route that exists, so a link gets each destination once.
func (d *networkData) addAddresses(link string, p *port, subnets map[string]*addressing) {
	routed := map[netip.Prefix]bool{}
	for _, ip := range p.FixedIPs {
		s := subnets[ip.SubnetID]
		address, err := netip.ParseAddr(ip.Address)
		if err != nil || !s.CIDR.Contains(address) { // an IPv6 subnet may still wait for its delegated prefix
			continue
		}
		everywhere, _ := address.Prefix(0) // that length fits every address
		routes := []attrs{}
		for _, r := range append(slices.Clip(s.Routes), hostRoute{everywhere, s.Gateway}) {
			if r.NextHop.IsValid() && !routed[r.Destination] {
				routed[r.Destination] = true
				routes = append(routes, attrs{"network": r.Destination.Masked().Addr(), "netmask": netmask(r.Destination), "gateway": r.NextHop})
			}
		}
		kind := "ipv4"
		if address.Is6() {
			kind = "ipv6"
		}
		d.Networks = append(d.Networks, attrs{
			"id": fmt.Sprint("network", len(d.Networks)), "network_id": p.NetworkID, "link": link, "type": kind,
			"ip_address": address, "netmask": netmask(s.CIDR), "routes": routes,
		})
		for _, server := range s.DNS {
			if !slices.ContainsFunc(d.Services, func(service attrs) bool { return service["address"] == server }) {
				d.Services = append(d.Services, attrs{"type": "dns", "address": server})
			}
		}
	}
}

func netmask(p netip.Prefix) netip.Addr {
	mask, _ := netip.AddrFromSlice(net.CIDRMask(p.Bits(), p.Addr().BitLen()))
	return mask
}
