// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"net"
	"slices"

	"ferrite/bmc/redfish/resource"
	"ferrite/inventory"
	"ferrite/node"
)

// NetworkCards reads only the addresses for a node's ports.
func NetworkCards(m Machine) (*node.Inspection, error) {
	s, x := &survey{Machine: m}, &node.Inspection{Inventory: map[string]any{}}
	s.inspectInterfaces(x)
	return &node.Inspection{PortsOnly: true, NICs: x.NICs, Missing: s.gaps}, s.lost
}

func (s *survey) inspectInterfaces(x *node.Inspection) {
	gaps, interfaces := len(s.gaps), []any{}
	all := s.list("network cards", s.System().Link("EthernetInterfaces"))
	var pxe []string
	if s.lost == nil {
		pxe = s.dellPXEInterfaces()
	}
	for _, o := range all {
		mac := cmp.Or(ethernetAddress(o.Text("MACAddress")), ethernetAddress(o.Text("PermanentMACAddress")))
		if mac == "" {
			continue
		}
		interfaces = append(interfaces, node.With(pick(o, "name=Id speed_mbps#SpeedMbps"), "mac_address", mac))
		if o.Text("Status", "State") != "Disabled" && !o.IsAbsent() && !leadsToBMC(o) && !inventory.SharedMAC(mac) {
			x.NICs = append(x.NICs, node.NIC{Address: mac, PXE: resource.Permits(pxe, o.Text("Id"))})
		}
	}
	if x.Inventory["interfaces"] = interfaces; len(x.NICs) == 0 && len(s.gaps) == gaps {
		s.note("network cards: the BMC shows none that could be a port")
	}
}

// ethernetAddress normalizes a MAC address; "" = it is none, or a placeholder.
func ethernetAddress(given string) string {
	mac, _ := net.ParseMAC(given)
	if len(mac) != 6 || [6]byte(mac) == [6]byte{} {
		return ""
	}
	return mac.String()
}

// leadsToBMC reports whether an interface is the machine's internal link to its BMC, whose address may be the same in every machine.
// The manager's list HostEthernetInterfaces cannot tell: an iDRAC puts all cards there.
func leadsToBMC(o object) bool {
	return o.Link("Links", "HostInterface") != "" || o.Text("Id") == "ToManager"
}

// inspectDevices adds PCI devices and LLDP neighbours. Many BMCs have them only while the machine is on.
func (s *survey) inspectDevices(x *node.Inspection) {
	all := s.allChassis()
	x.Inventory["pci_devices"] = pickEach(s.pciFunctions(all),
		"class=ClassCode product_id=DeviceId vendor_id=VendorId subsystem_id=SubsystemId subsystem_vendor_id=SubsystemVendorId revision=RevisionId")
	const part = "LLDP neighbours"
	neighbours := map[string]any{}
	for _, chassis := range all {
		for _, adapter := range s.list(part, chassis.Link("NetworkAdapters")) {
			for _, p := range s.list(part, adapter.Link("Ports")) {
				name, lldp := p.Text("Id"), neighbour(p.Object("Ethernet", "LLDPReceive"))
				if neighbours[name] != nil { // each adapter may number its ports from the start
					name = adapter.Text("Id") + "/" + name
				}
				if lldp != nil {
					neighbours[name], x.PluginData["parsed_lldp"] = lldp, neighbours
				}
			}
		}
	}
}

// noVLAN is the ManagementVlanId that stands for none.
const noVLAN = 4095.0

// neighbour returns what a port has received by LLDP; nil = nothing.
func neighbour(received object) map[string]any {
	lldp := pick(received,
		"switch_chassis_id=ChassisId switch_port_id=PortId switch_system_name=SystemName switch_system_description=SystemDescription switch_vlan_id#ManagementVlanId")
	if lldp["switch_vlan_id"] == noVLAN {
		delete(lldp, "switch_vlan_id")
	}
	if lldp["switch_chassis_id"] == nil && lldp["switch_port_id"] == nil && lldp["switch_system_name"] == nil {
		return nil
	}
	return lldp
}

// pciFunctions reads the functions of the system's PCI devices, or else of those in its chassis.
func (s *survey) pciFunctions(allChassis []object) (functions []object) {
	const part = "PCI devices"
	devices := s.System().Links("PCIeDevices")
	if len(devices) == 0 {
		for _, chassis := range allChassis {
			devices = slices.Concat(devices, s.paths(part, chassis.Link("PCIeDevices")), chassis.Links("Links", "PCIeDevices"))
		}
	}
	var paths []string
	for _, d := range s.each(part, distinct(devices)) {
		listed := s.paths(part, d.Link("PCIeFunctions"))
		if len(listed) == 0 {
			listed = d.Links("Links", "PCIeFunctions")
		}
		paths = append(paths, listed...)
	}
	if len(paths) == 0 {
		paths = s.System().Links("PCIeFunctions")
	}
	return slices.DeleteFunc(s.each(part, distinct(paths)), func(f object) bool { return f.IsAbsent() || f.Text("VendorId")+f.Text("DeviceId") == "" })
}

// distinct removes repeated paths and keeps the order.
func distinct(paths []string) []string {
	seen := map[string]bool{}
	return slices.DeleteFunc(paths, func(p string) bool {
		again := seen[p]
		seen[p] = true
		return again
	})
}
