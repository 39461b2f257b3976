// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/lldp"
)

// nic is a network interface of the inventory that has a usable MAC address.
type nic struct {
	name, mac string
	pxe       bool           // the ramdisk was booted through it
	wanted    bool           // by inspector.add_ports
	fields    map[string]any // as in the inventory
}

func usableMAC(address string) (string, bool) {
	mac, err := inventory.NormalizeMAC(address)
	return mac, err == nil && !inventory.SharedMAC(mac)
}

// bootMAC reads the boot interface, which PXELINUX writes as 01-aa-bb-cc-dd-ee-ff; "" = unknown, as with virtual media.
func (r *run) bootMAC() string {
	given, _ := at(r.inventory, "boot", "pxe_interface").(string)
	if strings.Count(given, "-") == 6 {
		_, given, _ = strings.Cut(given, "-")
	}
	mac, _ := usableMAC(strings.ReplaceAll(given, "-", ":"))
	return mac
}

func (r *run) validateInterfaces() error {
	list, _ := r.inventory["interfaces"].([]any)
	if len(list) > maxInterfaces {
		return fmt.Errorf("the inventory has %d interfaces: wanted at most %d", len(list), maxInterfaces)
	}
	booted, all, valid, macs := r.bootMAC(), map[string]any{}, map[string]any{}, []any{}
	for _, item := range list {
		fields, _ := item.(map[string]any)
		name, _ := fields["name"].(string)
		mac, ok := usableMAC(text(fields["mac_address"]))
		if !ok || name == "lo" || mac != booted && leadsToBMC(mac, fields) {
			continue
		}
		card := nic{name: cmp.Or(name, mac), mac: mac, pxe: booted == "" || booted == mac, wanted: true, fields: fields}
		switch r.cfg.AddPorts {
		case "active":
			card.wanted = configured(fields["ipv4_address"]) || configured(fields["ipv6_address"])
		case "pxe":
			card.wanted = card.pxe
		}
		shown := node.With(node.With(fields, "mac_address", mac), "pxe_enabled", card.pxe)
		if address, _, scoped := strings.Cut(text(fields["ipv6_address"]), "%"); scoped {
			shown["ipv6_address"] = address
		}
		all[card.name] = shown
		if card.wanted {
			valid[card.name], macs = shown, append(macs, mac)
		}
		r.nics = append(r.nics, card)
	}
	if len(valid) == 0 {
		return fmt.Errorf("none of %d interfaces has a MAC address and satisfies inspector.add_ports=%s", len(list), r.cfg.AddPorts)
	}
	r.plugin = node.With(node.With(node.With(r.plugin, "all_interfaces", all), "valid_interfaces", valid), "macs", macs)
	return nil
}

// leadsToBMC reports whether an interface looks like the USB link to the machine's BMC, whose address may be the same in every machine.
func leadsToBMC(mac string, fields map[string]any) bool {
	usb := slices.Contains([]string{"rndis_host", "cdc_ether", "cdc_eem", "cdc_ncm", "cdc_subset"}, text(fields["driver"]))
	return usb && !inventory.FactoryMAC(mac) && !configured(fields["ipv4_address"])
}

// configured reports whether an interface got its address from the network.
func configured(address any) bool {
	ip, err := netip.ParseAddr(text(address))
	return err == nil && !ip.IsLinkLocalUnicast() && !ip.IsUnspecified()
}

func (r *run) syncPorts() error {
	keep := map[string]bool{}
	for _, card := range r.nics {
		keep[card.mac] = keep[card.mac] || card.wanted || r.cfg.KeepPorts == "present"
		switch i := r.port(card.mac); {
		case i < 0 && card.wanted && r.cfg.AddPorts != "disabled":
			r.addPort(card.mac, card.pxe)
		case i >= 0 && r.cfg.UpdatePXE && r.bootMAC() != "":
			if err := r.editPort(i, []string{"pxe_enabled"}, set(card.pxe)); err != nil {
				return err
			}
		}
		if err := r.setClientID(card); err != nil {
			return err
		}
	}
	if r.cfg.KeepPorts == "present" || r.cfg.KeepPorts == "added" {
		r.Ports = slices.DeleteFunc(r.Ports, func(p *inventory.Port) bool { return !keep[p.Address] })
	}
	if r.cfg.AddPorts == "active" || r.cfg.AddPorts == "pxe" { // the BMC's list could not tell which cards those are
		provisional, _ := r.Want.DriverInternalInfo[node.PreCreatedPorts].([]any)
		r.Ports = slices.DeleteFunc(r.Ports, func(p *inventory.Port) bool {
			return slices.Contains(provisional, any(p.Address)) && !slices.ContainsFunc(r.nics, func(card nic) bool { return card.wanted && card.mac == p.Address })
		})
	}
	return nil
}

// setClientID records the only name by which DHCP knows an InfiniBand card. A card that reports none leaves its port as it is.
func (r *run) setClientID(card nic) error {
	id, _ := card.fields["client_id"].(string)
	i := r.port(card.mac)
	if i < 0 || id == "" || len(id) > 255 {
		return nil
	}
	return r.editPort(i, []string{"extra", "client-id"}, set(id))
}

// port finds a port by MAC address or UUID; -1 = none.
func (r *run) port(id string) int {
	is := func(p *inventory.Port) bool {
		return id != "" && (strings.EqualFold(p.Address, id) || strings.EqualFold(p.UUID, id))
	}
	key := strings.ToLower(id)
	if i, ok := r.portIndex[key]; ok && i < len(r.Ports) && is(r.Ports[i]) {
		return i
	}
	i := slices.IndexFunc(r.Ports, is)
	if i >= 0 { // the index is missing or out of date
		r.portIndex = make(map[string]int, 2*len(r.Ports))
		for k, p := range slices.Backward(r.Ports) {
			r.portIndex[strings.ToLower(p.Address)], r.portIndex[strings.ToLower(p.UUID)] = k, k
		}
	}
	return i
}

func (r *run) addPort(mac string, pxe bool) {
	p := inventory.Defaults()
	p.NodeUUID, p.Address, p.PXEEnabled = r.Want.UUID, mac, pxe
	r.Ports = append(r.Ports, p)
}

// localLinks fills in local_link_connection from LLDP where a port has none.
func (r *run) localLinks() error {
	for _, card := range r.nics {
		i, link := r.port(card.mac), lldp.Received(card.fields, r.plugin).Link()
		if i < 0 || link["switch_id"] == nil || link["port_id"] == nil || len(r.Ports[i].LocalLinkConnection) > 0 {
			continue
		}
		if err := r.editPort(i, []string{"local_link_connection"}, set(link)); err != nil {
			return err
		}
	}
	return nil
}

// network is a pair of inspector.physical_network_cidr_map.
type network struct {
	prefix netip.Prefix
	name   string
}

func (c Config) networks() (all []network, _ error) {
	for _, pair := range c.Networks {
		colon := strings.LastIndexByte(pair, ':')
		prefix, err := netip.ParsePrefix(pair[:max(colon, 0)])
		name := strings.TrimSpace(pair[colon+1:])
		if err != nil || name == "" || len(name) > 64 {
			return nil, fmt.Errorf("inspector.physical_network_cidr_map has %q: wanted a pair like 10.1.0.0/16:physnet1, with a name of up to 64 characters", pair)
		}
		all = append(all, network{prefix, name})
	}
	return all, nil
}

// physicalNetworks gives each port the first network that contains its IPv4 address, or else its IPv6 address.
func (r *run) physicalNetworks() error {
	all, err := r.cfg.networks()
	for _, card := range r.nics {
		for _, key := range []string{"ipv4_address", "ipv6_address"} {
			ip, _ := netip.ParseAddr(text(card.fields[key])) // no prefix contains the zero address
			i, k := r.port(card.mac), slices.IndexFunc(all, func(n network) bool { return n.prefix.Contains(ip.WithZone("")) })
			if i >= 0 && k >= 0 {
				err = cmp.Or(err, r.editPort(i, []string{"physical_network"}, set(all[k].name)))
				break
			}
		}
	}
	return err
}

// parseLLDP writes parsed_lldp to the plugin data, under Ironic's names.
func (r *run) parseLLDP() error {
	cards, _ := r.inventory["interfaces"].([]any)
	parsed := map[string]any{}
	for _, card := range cards[:min(len(cards), maxInterfaces)] {
		if facts := lldp.Received(card, r.plugin).Facts(); len(facts) > 0 {
			parsed[text(at(card, "name"))] = facts
		}
	}
	if len(parsed) > 0 {
		r.plugin = node.With(r.plugin, "parsed_lldp", parsed)
	}
	return nil
}
