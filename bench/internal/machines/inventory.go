// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package machines

import (
	"encoding/hex"
	"fmt"
	"strings"
)

type object = map[string]any

// The model: a server with two sockets and a full drive cage.
const (
	sockets    = 2
	cores      = 32 // of a socket
	dimms      = 16
	disks      = 18
	pciDevices = 96
	cpuModel   = "Example Server Processor 6338 CPU @ 2.00GHz"
	diskModel  = "EX7L33T8HBLT-00A07"
	diskBytes  = 3840755982336
	vendor     = "Example Computer Inc."
	product    = "RackServer 750 (SKU=090E;ModelName=RackServer 750)"
)

// Inventory returns what an agent with the collectors for LLDP, PCI devices, NUMA, DMI and extra hardware reports: about 100 KB of JSON.
func Inventory(index int) (inventory, pluginData map[string]any) {
	m := newMachine(index, "inventory")
	serial := m.serial(7)
	var cards, drives []any
	valid, rawLLDP, parsedLLDP := object{}, object{}, object{}
	for port := range Ports {
		name := cardName(port)
		cards = append(cards, m.card(port))
		valid[name] = m.card(port)
		rawLLDP[name], parsedLLDP[name] = m.lldp(port)
	}
	for i := range disks {
		drives = append(drives, m.disk(i))
	}
	inventory = object{
		"interfaces": cards, "disks": drives, "hostname": fmt.Sprintf("host-%06d", index),
		"cpu": object{
			"model_name": cpuModel, "frequency": "3200.0000", "count": float64(2 * sockets * cores), "architecture": "x86_64", "socket_count": float64(sockets),
			"flags": list(cpuFlags),
		},
		"memory":      object{"total": 540_000_000_000 + m.count(1<<20)*4096, "physical_mb": 524288.0},
		"bmc_address": m.address(200), "bmc_v6address": "::/0", "bmc_mac": MAC(index, 0xff),
		"system_vendor": object{
			"product_name": product, "serial_number": serial, "manufacturer": vendor, "system_uuid": m.uuid(),
			"firmware": object{"vendor": vendor, "version": "1.13.2", "build_date": "12/19/2025"},
		},
		"boot": object{"current_boot_mode": "uefi", "pxe_interface": MAC(index, 0)},
	}
	return inventory, object{
		"root_disk": drives[0], "boot_interface": MAC(index, 0), "error": nil, "macs": []any{MAC(index, 0)}, "valid_interfaces": valid,
		"configuration": object{
			"collectors": list("default lldp pci-devices numa-topology dmi-decode extra-hardware"),
			"managers":   []any{object{"name": "generic_hardware_manager", "version": "1.2"}},
		},
		"lldp_raw": rawLLDP, "parsed_lldp": parsedLLDP, "pci_devices": pci(), "numa_topology": numa(), "dmi": m.dmi(), "extra": m.extra(serial, drives),
	}
}

// list splits words into a JSON array.
func list(words string) (out []any) {
	for word := range strings.FieldsSeq(words) {
		out = append(out, word)
	}
	return out
}

func cardName(port int) string { return fmt.Sprintf("ens%df%dnp%d", port/2+1, port%2, port%2) }

func (m machine) address(network int) string {
	return fmt.Sprintf("10.%d.%d.%d", network+m.index>>16, m.index>>8&0xff, m.index&0xff)
}

func (m machine) card(port int) object {
	return object{
		"name": cardName(port), "mac_address": MAC(m.index, port), "ipv4_address": m.address(10 * (port + 1)),
		"ipv6_address": fmt.Sprintf("fe80::3cfd:%xff:fe%02x:%x%%%s", m.index>>16, m.index>>8&0xff, m.index&0xff<<8|port, cardName(port)),
		"has_carrier":  true, "vendor": "0x15b3", "product": "0x101d", "client_id": nil, "biosdevname": fmt.Sprintf("p%dp%d", port/2+1, port%2+1),
		"speed_mbps": 100000.0, "pci_address": fmt.Sprintf("0000:%02x:00.%d", 0x31+port/2*0x67, port%2), "driver": "mlx5_core",
	}
}

// lldp returns what a port has heard of its switch: as type and hexadecimal value, and parsed.
func (m machine) lldp(port int) (raw []any, parsed object) {
	id, name, at := Switch(m.index, port)
	const system = "Example Network Operating System version 4.31.2F running on an EX-7050CX3-32S"
	description := fmt.Sprintf("host-%06d %s circuit %s", m.index, cardName(port), m.serial(10))
	add := func(kind float64, value string) { raw = append(raw, []any{kind, value}) }
	text := func(s string) string { return hex.EncodeToString([]byte(s)) }
	add(1, "04"+strings.ReplaceAll(id, ":", ""))
	add(2, "05"+text(at))
	add(3, "0078")
	add(4, text(description))
	add(5, text(name))
	add(6, text(system))
	add(7, "00140014")
	add(8, "0501"+m.hex(4)+"02"+m.hex(4)+"00")
	var vlans []any
	for range 6 {
		vlan, label := 2+m.IntN(4000), m.oneOf("tenant", "storage", "provisioning", "cleaning")+"-"+m.hex(3)
		add(127, fmt.Sprintf("0080c203%04x%02x%s", vlan, len(label), text(label)))
		vlans = append(vlans, object{"id": float64(vlan), "name": label})
	}
	return raw, object{
		"switch_chassis_id": id, "switch_port_id": at, "switch_system_name": name, "switch_system_description": system, "switch_port_description": description,
		"switch_port_vlans": vlans, "switch_port_mtu": 9214.0, "switch_port_untagged_vlan_id": 1 + m.count(4000), "switch_capabilities_enabled": list("Bridge Router"),
		"switch_port_link_aggregation_enabled": false, "switch_port_autonegotiation_enabled": true,
	}
}

func diskName(i int) string { return fmt.Sprintf("sd%c", 'a'+i) }

func (m machine) disk(i int) object {
	wwn := "0x5002538" + m.hex(5)[1:]
	return object{
		"name": "/dev/" + diskName(i), "model": diskModel, "size": float64(diskBytes), "rotational": false, "wwn": wwn, "serial": "S6" + m.serial(12), "vendor": "ATA",
		"wwn_with_extension": wwn, "wwn_vendor_extension": nil, "hctl": fmt.Sprintf("0:0:%d:0", i), "logical_sectors": 512.0, "physical_sectors": 4096.0,
		"by_path": fmt.Sprintf("/dev/disk/by-path/pci-0000:65:00.0-sas-exp0x500056b3%s-phy%d-lun-0", m.hex(4), i), "uuid": m.uuid(), "partuuid": m.uuid(),
	}
}

// pci lists the model's devices. Most are functions of the processors.
func pci() (all []any) {
	m := newMachine(0, "pci")
	for i := range pciDevices {
		all = append(all, object{
			"vendor_id": m.oneOf("8086", "8086", "8086", "8086", "15b3", "1000", "102b"), "product_id": fmt.Sprintf("%04x", 0x3400+m.IntN(256)),
			"class": m.oneOf("088000", "088000", "110100", "060400", "060000", "020000", "010700", "0c0330"), "revision": m.oneOf("00", "04", "0a", "11"),
			"bus": fmt.Sprintf("0000:%02x:%02x.%d", i/24*0x1f, i%24/3+m.IntN(2)*16, i%8), "numa_node_id": fmt.Sprint(i * sockets / pciDevices),
		})
	}
	return all
}

func numa() object {
	var cpus, ram, cards []any
	for i := range sockets * cores {
		cpus = append(cpus, object{"cpu": float64(i % cores), "numa_node": float64(i / cores), "thread_siblings": []any{float64(i), float64(i + sockets*cores)}})
	}
	for i := range sockets {
		ram = append(ram, object{"numa_node": float64(i), "size_kb": 263921664.0})
	}
	for port := range Ports {
		cards = append(cards, object{"name": cardName(port), "numa_node": float64(port / 2)})
	}
	return object{"cpus": cpus, "ram": ram, "nics": cards}
}

func dimmSlot(i int) string { return fmt.Sprintf("%c%d", 'A'+i*sockets/dimms, i%(dimms/sockets)+1) }

func (m machine) dmi() object {
	var cpus, memory []any
	for i := range sockets {
		cpus = append(cpus, object{
			"Handle": fmt.Sprintf("Handle 0x040%d, DMI type 4, 48 bytes", i), "Socket Designation": fmt.Sprint("CPU", i+1), "Type": "Central Processor",
			"ID": m.hex(8), "Signature": "Type 0, Family 6, Model 106, Stepping 6", "Version": cpuModel, "Voltage": "1.8 V", "External Clock": "11200 MHz",
			"Max Speed": "4000 MHz", "Current Speed": "2000 MHz", "Status": "Populated, Enabled", "Upgrade": "Socket LGA4189", "Serial Number": m.hex(8),
			"Characteristics": []any{"64-bit capable", "Multi-Core", "Hardware Thread", "Execute Protection", "Enhanced Virtualization"},
		})
	}
	for i := range dimms {
		memory = append(memory, object{
			"Handle": fmt.Sprintf("Handle 0x11%02X, DMI type 17, 92 bytes", i), "Total Width": "72 bits", "Data Width": "64 bits", "Size": "32 GB", "Form Factor": "DIMM",
			"Locator": dimmSlot(i), "Type": "DDR4", "Type Detail": "Synchronous Registered (Buffered)", "Speed": "3200 MT/s", "Manufacturer": "00AD063200AD",
			"Serial Number": strings.ToUpper(m.hex(4)), "Asset Tag": m.serial(8), "Part Number": "EXA82GR7DJR8N-XN", "Rank": "2", "Configured Voltage": "1.2 V",
		})
	}
	return object{
		"bios": object{"Vendor": vendor, "Version": "1.13.2", "Release Date": "12/19/2025", "Address": "0xF0000", "Runtime Size": "64 kB", "ROM Size": "32 MB"},
		"cpu":  cpus, "memory": object{"Maximum Capacity": "12 TB", "Error Correction Type": "Multi-bit ECC", "Number Of Devices": float64(dimms), "devices": memory},
	}
}
