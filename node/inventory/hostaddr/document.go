// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hostaddr

import (
	"bytes"
	"cmp"
	"encoding/json"
	"net"
	"net/netip"
	"strconv"
)

// NetworkData returns the document that configures the bond, or else the card with a MAC address. It has the types of decoded JSON.
func (c Config) NetworkData(mac string) map[string]any {
	links, link := c.links(mac)
	networks, services := []any{}, []any{}
	for _, server := range c.DNS {
		services = append(services, map[string]any{"type": "dns", "address": server.String()})
	}
	for i, ip := range c.IPs {
		kind, everywhere := "ipv4", "0.0.0.0"
		if ip.Addr().Is6() {
			kind, everywhere = "ipv6", "::"
		}
		routes := []any{}
		for _, gateway := range c.Gateways {
			if c.networkOf(gateway) == i {
				routes = append(routes, map[string]any{"network": everywhere, "netmask": everywhere, "gateway": gateway.String()})
			}
		}
		id := "network" + strconv.Itoa(i)
		networks = append(networks, map[string]any{
			"id": id, "network_id": id, "link": link, "type": kind, "routes": routes,
			"ip_address": ip.Addr().String(), "netmask": net.IP(net.CIDRMask(ip.Bits(), ip.Addr().BitLen())).String(),
		})
	}
	if len(c.IPs) == 0 {
		networks = append(networks, map[string]any{"id": "network0", "network_id": "network0", "link": link, "type": "ipv4_dhcp"})
	}
	return map[string]any{"links": links, "networks": networks, "services": services}
}

// Address is a static address in network_data.
type Address struct {
	IP  netip.Prefix
	MAC string // of its card or bond, in lower case with colons; "" = it is on a VLAN, or its link has no valid one
}

// Addresses returns the static addresses of any network_data, in order. They are parsed, so they are safe to print.
func Addresses(data map[string]any) (all []Address) {
	macs := map[string]string{}
	for _, link := range objects(data["links"]) {
		if mac, err := net.ParseMAC(text(link["ethernet_mac_address"])); err == nil && text(link["type"]) != "vlan" {
			macs[text(link["id"])] = mac.String()
		}
	}
	for _, network := range objects(data["networks"]) {
		whole := map[string]string{"ipv4": "32", "static": "32", "ipv6": "128", "static6": "128"}[text(network["type"])]
		if ip, err := parseIP(text(network["ip_address"]), cmp.Or(text(network["netmask"]), whole)); err == nil && whole != "" {
			all = append(all, Address{IP: ip, MAC: macs[text(network["link"])]})
		}
	}
	return all
}

// Read is the inverse of [Config.NetworkData]. ok is false if the document says anything else, as with an MTU or further routes.
func Read(data map[string]any) (c Config, mac string, ok bool) {
	var t Text
	addresses := Addresses(data)
	if len(addresses) > maxValues {
		return Config{}, "", false
	}
	for _, a := range addresses {
		t.IP += " " + a.IP.String()
	}
	for _, network := range objects(data["networks"])[:len(addresses)] {
		if routes := objects(network["routes"]); len(routes) > 0 {
			t.Gateway += " " + text(routes[0]["gateway"])
		}
	}
	services := objects(data["services"])
	for _, service := range services[:min(len(services), maxValues)] {
		t.DNS += " " + text(service["address"])
	}
	if mac = t.readLinks(data); mac == "" {
		return Config{}, "", false
	}
	if c, err := Parse(t); err == nil && sameJSON(c.NetworkData(mac), data) {
		return c, mac, true
	}
	return Config{}, "", false
}

// sameJSON takes a float64 and a json.Number for the same.
func sameJSON(a, b any) bool {
	x, _ := json.Marshal(a) // both have the types of decoded JSON
	y, _ := json.Marshal(b)
	return bytes.Equal(x, y)
}

func objects(value any) (all []map[string]any) {
	list, _ := value.([]any)
	for _, item := range list {
		if object, ok := item.(map[string]any); ok {
			all = append(all, object)
		}
	}
	return all
}

func text(value any) string {
	s, _ := value.(string)
	return s
}

// InstanceKey is the key of instance_info with the document of one deployment. It ends with the instance.
const InstanceKey = "network_data"

// OfInstance returns the document that a node's instance uses: its own, or else the node's.
func OfInstance(networkData, instanceInfo map[string]any) map[string]any {
	if own, _ := instanceInfo[InstanceKey].(map[string]any); len(own) > 0 {
		return own
	}
	return networkData
}

// Held returns the addresses of a node, and then those of its instance.
func Held(networkData, instanceInfo map[string]any) []Address {
	return append(Addresses(networkData), Addresses(OfInstance(nil, instanceInfo))...)
}

// Taken returns the addresses that no other node may get: those that are Held, and those of former, the network_data of an instance whose
// teardown has failed. Each comes with what a refusal adds to the node's name.
func Taken(networkData, instanceInfo, former map[string]any) map[netip.Addr]string {
	taken := map[netip.Addr]string{}
	for _, a := range Addresses(former) {
		taken[a.IP.Addr()] = ", whose system may still run after a failed teardown: undeploy that node again, or choose another address"
	}
	for _, a := range Held(networkData, instanceInfo) {
		taken[a.IP.Addr()] = ""
	}
	return taken
}
