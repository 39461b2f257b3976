// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"net/netip"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

// addressBook says who has an IP address.
type addressBook map[netip.Addr]holder

type holder struct {
	uuid string // of the node that may use the address; "" = none may
	name string
}

// newAddressBook lists the BMCs and the static addresses of the enrolled nodes.
func newAddressBook(enrolled []Enrolled, drivers node.Catalog) addressBook {
	book := addressBook{}
	for _, e := range enrolled {
		name := "the enrolled node " + e.label()
		book.addBMC(drivers.Endpoint(e.probe()), name)
		for ip, remark := range hostaddr.Taken(e.NetworkData, e.InstanceInfo, e.formerNetwork()) {
			book[ip] = holder{e.UUID, name + remark}
		}
	}
	return book
}

func (b addressBook) addBMC(endpoint, machine string) {
	if bmc, err := netip.ParseAddrPort(endpoint); err == nil {
		b[bmc.Addr()] = holder{name: "the BMC of " + machine}
	}
}

func (b addressBook) claim(ips []netip.Prefix, to holder) error {
	for _, ip := range ips {
		if other, taken := b[ip.Addr()]; taken && (other.uuid == "" || other.uuid != to.uuid) {
			return fmt.Errorf("ip %s is also the address of %s", ip.Addr(), other.name)
		}
		b[ip.Addr()] = to
	}
	return nil
}

// release frees the addresses that a node gives up with its new network_data. Those of its instance stay.
func (b addressBook) release(e *Enrolled, data map[string]any) {
	kept := hostaddr.Taken(data, e.InstanceInfo, e.formerNetwork())
	for _, a := range hostaddr.Addresses(e.NetworkData) {
		ip := a.IP.Addr()
		if _, stays := kept[ip]; b[ip].uuid == e.UUID && !stays {
			delete(b, ip)
		}
	}
}

func holds(addresses []hostaddr.Address, ip netip.Addr) bool {
	return slices.ContainsFunc(addresses, func(a hostaddr.Address) bool { return a.IP.Addr() == ip })
}

// addedIPs returns the addresses of one network_data that an older one lacks.
func addedIPs(old, data map[string]any) (ips []netip.Prefix) {
	had := hostaddr.Addresses(old)
	for _, a := range hostaddr.Addresses(data) {
		if !holds(had, a.IP.Addr()) {
			ips = append(ips, a.IP)
		}
	}
	return ips
}

// checkAddresses reports the new machines whose ip is taken.
func checkAddresses(machines []*Machine, enrolled []Enrolled, drivers node.Catalog, found *problems) {
	if !slices.ContainsFunc(machines, func(m *Machine) bool { return len(m.IPs) > 0 }) {
		return
	}
	book := newAddressBook(enrolled, drivers)
	for _, m := range machines {
		book.addBMC(m.endpoint, m.Name)
	}
	for _, m := range machines {
		if m.UUID != "" {
			continue
		}
		if err := book.claim(m.IPs, holder{name: fmt.Sprintf("%s (%s)", m.Name, m.Source)}); err != nil {
			found.add(m.Source, err.Error())
		}
	}
}
