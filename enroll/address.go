// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"

	"ferrite/internal/hostaddr"
	"ferrite/node"
)

// IsAddressKey reports whether a key is one of those that together become network_data.
func IsAddressKey(key string) bool {
	return key == "ip" || key == "prefix" || key == "gateway" || key == "dns" || key == "ip_mac"
}

// networkData builds the document of the address keys, for the card in ip_mac or else the first of macs.
func networkData(values map[string]any, macs []string) (map[string]any, []netip.Prefix, error) {
	config, err := hostaddr.Parse(hostaddr.Text{
		IP: words(values["ip"]), Prefix: words(values["prefix"]), Gateway: words(values["gateway"]), DNS: words(values["dns"]),
	})
	if err != nil {
		return nil, nil, err
	} else if len(macs) == 0 {
		return nil, nil, errors.New("ip needs the MAC address of its network card: enroll the machine with the column mac, or keep the address as the note extra.ip")
	}
	given := cmp.Or(words(values["ip_mac"]), macs[0])
	mac, err := net.ParseMAC(given)
	if err != nil || !slices.Contains(macs, mac.String()) {
		return nil, nil, fmt.Errorf("ip_mac is %.40q: wanted one of the machine's MAC addresses, %.200s", given, strings.Join(macs, " "))
	}
	return config.NetworkData(mac.String()), config.IPs, nil
}

// readAddress sets network_data. A machine without ip gets none, even if a gateway is given for all.
func (m *Machine) readAddress(values map[string]any) (err error) {
	if ip := words(values["ip"]); ip == "" || strings.EqualFold(ip, "dhcp") {
		return nil
	} else if m.Body["network_data"] != nil {
		return errors.New("ip would replace network_data: keep one of them")
	}
	m.Body["network_data"], m.IPs, err = networkData(values, m.MACs())
	return err
}

// addressBook says who has an IP address.
type addressBook map[netip.Addr]string

// newAddressBook lists the BMCs of the enrolled nodes, and their static addresses except those of one node.
func newAddressBook(enrolled []Enrolled, except string, drivers node.Catalog) addressBook {
	book := addressBook{}
	for _, e := range enrolled {
		name := "the enrolled node " + cmp.Or(e.Name, e.UUID)
		book.addBMC(drivers.Endpoint(e.probe()), name)
		for _, a := range hostaddr.Held(e.NetworkData, e.InstanceInfo) {
			if e.UUID != except {
				book[a.IP.Addr()] = name
			}
		}
	}
	return book
}

func (b addressBook) addBMC(endpoint, machine string) {
	if bmc, err := netip.ParseAddrPort(endpoint); err == nil {
		b[bmc.Addr()] = "the BMC of " + machine
	}
}

func (b addressBook) claim(ips []netip.Prefix, machine string) error {
	for _, ip := range ips {
		if other := b[ip.Addr()]; other != "" {
			return fmt.Errorf("ip %s is also the address of %s", ip.Addr(), other)
		}
		b[ip.Addr()] = machine
	}
	return nil
}

// checkAddresses reports the new machines whose ip is taken.
func checkAddresses(machines []*Machine, enrolled []Enrolled, drivers node.Catalog, found *problems) {
	if !slices.ContainsFunc(machines, func(m *Machine) bool { return len(m.IPs) > 0 }) {
		return
	}
	book := newAddressBook(enrolled, "", drivers)
	for _, m := range machines {
		book.addBMC(m.endpoint, m.Name)
	}
	for _, m := range machines {
		if m.UUID != "" {
			continue
		}
		if err := book.claim(m.IPs, fmt.Sprintf("%s (%s)", m.Name, m.Source)); err != nil {
			found.add(m.Source, err.Error())
		}
	}
}

// PatchAddress returns the network_data of an enrolled node after changes to its address keys. The value nil removes a key.
func PatchAddress(n Enrolled, changes map[string]any, enrolled []Enrolled, drivers node.Catalog) (map[string]any, error) {
	config, mac, simple := hostaddr.Read(n.NetworkData)
	old := config.Text()
	values := map[string]any{"ip": old.IP, "gateway": old.Gateway, "dns": old.DNS, "ip_mac": mac}
	maps.Copy(values, changes)
	switch {
	case !simple && len(n.NetworkData) > 0:
		return nil, errors.New("its network_data says more than ip, gateway and dns: change it with network_data:=JSON, or first use --unset network_data")
	case values["ip"] == nil:
		return map[string]any{}, nil
	case changes["prefix"] != nil && changes["ip"] == nil:
		return nil, errors.New("prefix needs ip: write both like ip=192.0.2.7/24")
	case words(values["ip_mac"]) == "" && len(n.MACs) > 1: // unlike the MAC addresses of a row, ports have no first one
		return nil, fmt.Errorf("it has several network cards: add ip_mac= with one of %.200s", strings.Join(n.MACs, " "))
	}
	data, ips, err := networkData(values, n.MACs)
	if err != nil {
		return nil, err
	}
	return data, newAddressBook(enrolled, n.UUID, drivers).claim(ips, n.Name)
}
