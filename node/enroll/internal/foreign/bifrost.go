// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package foreign

import (
	"cmp"
	"maps"
	"slices"
)

// bifrost translates a host of Bifrost's inventory.
func bifrost(m *Machine) {
	m.set("driver", hardwareType(text(m.take("driver"))))
	if info, ok := m.Values["driver_info"].(Object); ok {
		flat := maps.Clone(info)
		for _, section := range []string{"power", "console", "management", "deploy"} { // of older inventories
			if members, ok := info[section].(Object); ok {
				delete(flat, section)
				maps.Copy(flat, members)
			}
		}
		maps.DeleteFunc(flat, func(_ string, value any) bool { return value == nil })
		m.Values["driver_info"] = flat
	}
	bifrostRamdisk(m)
	if properties, ok := m.Values["properties"].(Object); ok {
		m.Values["properties"] = renamed(properties, map[string]string{"ram": "memory_mb", "disk_size": "local_gb"})
	}
	ports := slices.Clone(list(m.Values, "nics"))
	for i, nic := range ports {
		if object, ok := nic.(Object); ok {
			ports[i] = renamed(object, map[string]string{"mac": "address"})
		}
	}
	if len(ports) > 0 {
		m.Values["nics"] = ports
	}
	m.move(map[string]string{"nics": "ports", "host_groups": "extra.host_groups", "node_network_data": "network_data"})
	bifrostAddress(m, len(ports) > 0)
}

// bifrostRamdisk takes a host's own agent. What driver_info names itself wins.
func bifrostRamdisk(m *Machine) {
	for from, to := range map[string]string{"ipa_kernel_url": "deploy_kernel", "ipa_ramdisk_url": "deploy_ramdisk"} {
		if url := m.take(from); at(m.Values, "driver_info", to) == nil {
			m.set("driver_info."+to, url)
		}
	}
}

func bifrostAddress(m *Machine, hasPorts bool) {
	switch ip := text(m.take("ipv4_address")); {
	case ip == "" || m.Values["network_data"] != nil:
	case !hasPorts || text(m.Values, "vlan_id") != "" || text(m.Values, "addressing_mode") == "dhcp":
		m.set("extra.ip", ip)
		m.warn("ipv4_address is only kept as the note extra.ip, because the host uses a VLAN or DHCP, or has no nics")
	default:
		m.set("ip", ip)
		m.move(map[string]string{"ipv4_subnet_mask": "prefix", "ipv4_gateway": "gateway", "ipv4_nameserver": "dns", "ipv4_interface_mac": "ip_mac"})
		m.Assumed = Object{"prefix": "24"}
	}
}

// renamed returns an object with other names for some members, and without the empty ones. A member that has the new name already wins.
func renamed(object Object, names map[string]string) Object {
	out := Object{}
	for key, value := range object {
		if name := cmp.Or(names[key], key); value != nil && value != "" && (name == key || object[name] == nil) {
			out[name] = value
		}
	}
	return out
}
