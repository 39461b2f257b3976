// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package foreign

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net"
	"regexp"
	"strings"
)

const maasNoBMC = `append the output of "maas PROFILE machines power-parameters" to the file and enroll it again`

var notInTrait = regexp.MustCompile(`[^A-Z0-9]`)

// maas translates the output of "machines read". That of "machines power-parameters" may follow: its entries are named by system_id.
func maas(entries []Object) []Machine {
	power := map[string]any{}
	for _, entry := range entries {
		if entry["system_id"] == nil {
			power[text(entry, "name")] = entry
		}
	}
	machines := make([]Machine, len(entries))
	for i, entry := range entries {
		m, id := &machines[i], text(entry, "system_id")
		switch driver := text(entry, "power_type"); {
		case id == "":
		case driver != "ipmi" && driver != "redfish":
			m.leaveOut(fmt.Sprintf("its power type is %.40q, not ipmi or redfish", driver))
		default:
			m.Values = Object{"driver": driver, "extra.maas_system_id": id}
			maasMachine(m, entry)
			maasNetwork(m, entry)
			maasPower(m, entry["power_parameters"])
			maasPower(m, power[id])
		}
	}
	return machines
}

func maasMachine(m *Machine, entry Object) {
	m.set("name", entry["name"])
	m.set("description", entry["description"])
	m.set("extra.zone", text(entry, "zone", "name"))
	m.set("extra.pool", text(entry, "pool", "name"))
	m.set("properties.cpu_arch", architecture(text(entry, "architecture")))
	m.set("properties.root_device.serial", text(entry, "boot_disk", "serial"))
	m.set("properties.capabilities", map[string]string{"uefi": "boot_mode:uefi", "pxe": "boot_mode:bios"}[text(entry, "bios_boot_method")])
	for key, column := range map[string]string{"cpu_count": "properties.cpus", "memory": "properties.memory_mb"} {
		if text(entry, key) != "0" { // as before commissioning
			m.set(column, entry[key])
		}
	}
	var traits []string
	for _, tag := range list(entry, "tag_names") {
		traits = append(traits, "CUSTOM_"+notInTrait.ReplaceAllString(strings.ToUpper(text(tag)), "_"))
	}
	m.set("traits", strings.Join(traits, " "))
}

// maasUse counts a machine that is broken, being tested or in rescue mode too, because it may have been deployed.
func maasUse(entry Object) string {
	status := text(entry, "status_name")
	if free := status == "New" || status == "Ready"; free && entry["locked"] != true {
		return ""
	}
	return fmt.Sprintf("%.40s in MAAS", cmp.Or(status, "no status"))
}

// maasNetwork makes ports of the physical interfaces, and takes the addresses of the one that boots.
func maasNetwork(m *Machine, entry Object) {
	var ports []any
	boot, seen := text(entry, "boot_interface", "mac_address"), map[string]bool{"": true}
	for _, nic := range append([]any{entry["boot_interface"]}, list(entry, "interface_set")...) {
		if mac := text(nic, "mac_address"); !seen[mac] && cmp.Or(text(nic, "type"), "physical") == "physical" {
			seen[mac], ports = true, append(ports, Object{"address": mac, "pxe_enabled": boot == "" || mac == boot})
		}
	}
	m.set("ports", ports)
	var ips []string
	var gateways, servers []any
	routed := map[bool]bool{} // by "is IPv6"
	for _, link := range list(entry, "boot_interface", "links") {
		_, length, _ := strings.Cut(text(link, "subnet", "cidr"), "/")
		ip, mode := text(link, "ip_address"), text(link, "mode")
		if ip == "" || length == "" || mode != "static" && mode != "auto" {
			continue
		}
		ips, servers = append(ips, ip+"/"+length), append(servers, list(link, "subnet", "dns_servers")...)
		if gateway, v6 := text(link, "subnet", "gateway_ip"), strings.Contains(ip, ":"); gateway != "" && !routed[v6] {
			routed[v6], gateways = true, append(gateways, gateway)
		}
	}
	m.set("ip", strings.Join(ips, " "))
	m.set("gateway", gateways)
	m.set("dns", servers)
	if len(list(entry, "ip_addresses")) > len(ips) {
		m.warn("only the static addresses of the boot interface are copied, not those of bonds, bridges, VLANs and other cards")
	}
}

func maasPower(m *Machine, parameters any) {
	address := text(parameters, "power_address")
	if address == "" {
		return
	}
	m.set("bmc_user", text(parameters, "power_user"))
	m.set("bmc_password", text(parameters, "power_pass"))
	if m.Values["driver"] == "redfish" {
		m.set("bmc", address)
		if id := text(parameters, "node_id"); id != "" {
			m.set("driver_info.redfish_system_id", "/redfish/v1/Systems/"+id)
		}
		return
	}
	host, port, _ := net.SplitHostPort(address) // both are empty without a port
	m.set("bmc", cmp.Or(host, address))
	m.set("bmc_port", port)
	if level := cmp.Or(text(parameters, "privilege_level"), "OPERATOR"); level != "ADMIN" {
		m.set("driver_info.ipmi_priv_level", level)
	}
	key, isHex := strings.CutPrefix(text(parameters, "k_g"), "0x")
	if !isHex {
		key = hex.EncodeToString([]byte(key))
	}
	m.set("driver_info.ipmi_hex_kg_key", key)
}
