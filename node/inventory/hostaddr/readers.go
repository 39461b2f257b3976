// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr

import (
	"maps"
	"net/netip"
	"slices"
)

// ownServers is the key of a network's name servers that every version of cloud-init reads.
const ownServers = "dns_nameservers"

// ForReaders returns a document for a config drive, which older versions of cloud-init read correctly too. The given one stays as it is.
func ForReaders(data map[string]any) map[string]any { return withOwnServers(withoutBondMAC(data)) }

// withoutBondMAC leaves the address of a bond that this package has made to the system. cloud-init 22.4 would look for each of the bond's
// cards under that address, and so find only the first.
func withoutBondMAC(data map[string]any) map[string]any {
	c, mac, ok := Read(data)
	if !ok || len(c.Bond) == 0 {
		return data
	}
	data = c.NetworkData(mac)
	for _, link := range objects(data["links"]) {
		if link["type"] == "bond" {
			delete(link, "ethernet_mac_address")
		}
	}
	return data
}

// withOwnServers lets static networks also name the document's name servers. Where older versions of cloud-init write NetworkManager's
// files, they leave out those of "services".
func withOwnServers(data map[string]any) map[string]any {
	given, _ := data["networks"].([]any)
	networks := slices.Clone(given)
	first := map[bool]int{} // the first static network of IPv6 (true) and of IPv4 (false)
	for i, item := range slices.Backward(networks) {
		network, _ := item.(map[string]any)
		if network[ownServers] != nil || len(objects(network["services"])) > 0 {
			return data // its author has placed the servers
		}
		switch text(network["type"]) {
		case "ipv4", "static":
			first[false] = i
		case "ipv6", "static6":
			first[true] = i
		}
	}
	servers := map[int][]any{}
	for _, service := range objects(data["services"]) {
		server, err := netip.ParseAddr(text(service["address"]))
		if err != nil || service["type"] != "dns" {
			continue
		}
		if i, ok := first[server.Is6()]; ok {
			servers[i] = append(servers[i], server.String())
		}
	}
	if len(servers) == 0 {
		return data
	}
	for i, own := range servers {
		network, _ := networks[i].(map[string]any)
		network = maps.Clone(network)
		network[ownServers], networks[i] = own, network
	}
	data = maps.Clone(data)
	data["networks"] = networks
	return data
}
