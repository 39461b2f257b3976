// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

// addressKeys are the columns that together become network_data.
var addressKeys = []string{"ip", "prefix", "gateway", "dns", "ip_mac", "bond", "bond_mode", "vlan"}

// IsAddressKey reports whether a key is one of those that together become network_data.
func IsAddressKey(key string) bool { return slices.Contains(addressKeys, key) }

func isLinkKey(key string) bool { return key == "bond" || key == "bond_mode" || key == "vlan" }

// network is what the address keys of a machine say.
type network struct {
	hostaddr.Config
	data     map[string]any // empty = it is left to the image
	warnings []string
}

// newNetwork builds the document of the address keys: for the bond, or the card in ip_mac, or else the first of macs. A machine without
// ip, bond and vlan gets none, even if a gateway is given for all.
func newNetwork(values map[string]any, macs []string, cards hostaddr.Cards) (n network, err error) {
	t := hostaddr.Text{
		IP: words(values["ip"]), Prefix: words(values["prefix"]), Gateway: words(values["gateway"]), DNS: words(values["dns"]),
		Bond: words(values["bond"]), BondMode: words(values["bond_mode"]), VLAN: words(values["vlan"]),
	}
	if t.Empty() {
		return network{data: map[string]any{}}, nil
	}
	if n.Config, n.warnings, err = cards.Parse(t); err != nil {
		return n, err
	} else if len(n.Bond) > 0 {
		n.data = n.NetworkData(n.Bond[0])
		return n, nil
	} else if len(macs) == 0 {
		return n, errors.New("ip needs the MAC address of its network card, and so does vlan: enroll the machine with the column mac, or keep the address as the note extra.ip")
	}
	given := cmp.Or(words(values["ip_mac"]), macs[0])
	mac, err := net.ParseMAC(given)
	if err != nil || !slices.Contains(macs, mac.String()) {
		return n, fmt.Errorf("ip_mac is %.40q: wanted one of the machine's MAC addresses, %.200s", given, strings.Join(macs, " "))
	}
	n.data, n.warnings = n.NetworkData(mac.String()), cards.VLANWarnings(n.Link, mac.String())
	return n, nil
}

// readAddress sets network_data.
func (m *Machine) readAddress(values map[string]any) error {
	n, err := newNetwork(values, m.MACs(), hostaddr.PortCards(m.MACs()))
	switch {
	case err != nil || len(n.data) == 0:
		return err
	case m.Body["network_data"] != nil:
		return errors.New("ip would replace network_data, and so would bond and vlan: keep one of them")
	}
	m.Body["network_data"], m.IPs, m.Link = n.data, n.IPs, n.Link
	return nil
}

// AddressColumns returns network_data by the address keys. ok is false if it says more than they can, or nothing.
func AddressColumns(data map[string]any) (columns map[string]string, ok bool) {
	config, mac, ok := hostaddr.Read(data)
	if !ok {
		return nil, false
	} else if len(config.Bond) > 0 {
		mac = ""
	}
	t := config.Text()
	return map[string]string{"ip": t.IP, "gateway": t.Gateway, "dns": t.DNS, "ip_mac": mac, "bond": t.Bond, "bond_mode": t.BondMode, "vlan": t.VLAN}, true
}

// CardReader returns the network cards of an enrolled node, by its UUID.
type CardReader func(id string) (hostaddr.Cards, error)

// changeNetwork returns the network of an enrolled node after changes to its address keys. The value nil removes a key.
func changeNetwork(e Enrolled, changes map[string]any, read CardReader) (network, error) {
	old, simple := AddressColumns(e.NetworkData)
	values := map[string]any{}
	for key, text := range old {
		values[key] = text
	}
	maps.Copy(values, changes)
	hasAddress := !hostaddr.Text{IP: words(values["ip"]), VLAN: words(values["vlan"])}.Empty()
	switch onOneCard := hasAddress && words(values["bond"]) == ""; {
	case !simple && len(e.NetworkData) > 0:
		return network{}, errors.New(`its network_data says more than ip, gateway, dns, bond and vlan: change it as JSON, or first run "ferrite node set NAME --unset network_data"`)
	case changes["prefix"] != nil && changes["ip"] == nil:
		return network{}, errors.New("prefix needs ip: write both like ip=192.0.2.7/24")
	case onOneCard && words(values["ip_mac"]) == "" && len(e.MACs) > 1: // unlike the MAC addresses of a row, ports have no first one
		return network{}, fmt.Errorf("it has several network cards: add ip_mac with one of %.200s", strings.Join(e.MACs, " "))
	}
	cards := hostaddr.PortCards(e.MACs)
	if words(values["bond"])+words(values["vlan"]) != "" {
		stored, err := read(e.UUID)
		if err != nil {
			return network{}, fmt.Errorf("reading its network cards: %w", err)
		}
		cards = stored.WithPorts(e.MACs)
	}
	return newNetwork(values, e.MACs, cards)
}

// AddressChange is what "node set" was given for the address keys of one node. The value nil removes a key.
type AddressChange struct {
	Node   *Enrolled
	Values map[string]any
}

// PatchAddresses returns the network_data of enrolled nodes after their changes, or the problems of all.
func PatchAddresses(changes []AddressChange, enrolled []Enrolled, drivers node.Catalog, cards CardReader) (data []map[string]any, warnings []string, _ error) {
	var found, doubts problems
	book := newAddressBook(enrolled, drivers)
	data = make([]map[string]any, len(changes))
	for i, c := range changes {
		n, err := changeNetwork(*c.Node, c.Values, cards)
		if err != nil {
			found.add(c.Node.label(), err.Error())
			continue
		}
		data[i] = n.data
		book.release(c.Node, n.data)
		for _, text := range n.warnings {
			doubts.add(c.Node.label(), text)
		}
	}
	for i, c := range changes {
		if err := book.claim(addedIPs(c.Node.NetworkData, data[i]), holder{c.Node.UUID, c.Node.label()}); err != nil {
			found.add(c.Node.label(), err.Error())
		}
	}
	return data, doubts.lines("warnings"), found.refusal("nothing was changed")
}
