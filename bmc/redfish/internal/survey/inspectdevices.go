// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package survey

import (
	"cmp"
	"encoding/hex"
	"net"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
	"ferrite/node/inventory"
)

// NetworkCards reads only the addresses for a node's ports.
func NetworkCards(m Machine) (*node.Inspection, error) {
	s, x := &survey{Machine: m}, &node.Inspection{Inventory: map[string]any{}, PluginData: map[string]any{}}
	s.inspectInterfaces(x)
	return &node.Inspection{PortsOnly: true, NICs: x.NICs, Missing: s.gaps}, s.lost
}

func (s *survey) inspectInterfaces(x *node.Inspection) {
	failures, interfaces := s.failures, []any{}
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
	if s.failures > failures {
		markUnknown(x, inventory.PartNICs)
	}
	if x.Inventory["interfaces"] = interfaces; len(x.NICs) == 0 && s.failures == failures {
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

// inspectDevices adds PCI devices, GPUs and LLDP neighbours. Many BMCs have them only while the machine is on.
func (s *survey) inspectDevices(x *node.Inspection) {
	all := s.allChassis()
	pci := s.pciDevices(all)
	x.Inventory["pci_devices"] = pickEach(pci.functions(),
		"class=ClassCode product_id=DeviceId vendor_id=VendorId subsystem_id=SubsystemId subsystem_vendor_id=SubsystemVendorId revision=RevisionId")
	gpus, known := s.findGPUs(s.processorsOf(s.System()), pci)
	if x.PluginData[inventory.GPUsKey] = asJSON(gpus); !known {
		markUnknown(x, inventory.PartAccelerators)
	}
	s.inspectNeighbours(x, all)
}

func (s *survey) inspectNeighbours(x *node.Inspection, all []object) {
	const part = "LLDP neighbours"
	interfaces, _ := x.Inventory["interfaces"].([]any)
	neighbours := map[string]any{}
	for _, chassis := range all {
		for _, adapter := range s.list(part, chassis.Link("NetworkAdapters")) {
			for _, p := range s.list(part, adapter.Link("Ports")) {
				name, lldp := portName(adapter, p, interfaces), neighbour(p.Object("Ethernet", "LLDPReceive"))
				if neighbours[name] != nil { // each adapter may number its ports from the start
					name = adapter.Text("Id") + "/" + p.Text("Id")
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
	for name, key := range map[string]string{"switch_chassis_id": "ChassisId", "switch_port_id": "PortId"} {
		if lldp[name] != nil {
			lldp[name] = lldpText(received, key)
		}
	}
	if lldp["switch_vlan_id"] == noVLAN {
		delete(lldp, "switch_vlan_id")
	}
	if lldp["switch_chassis_id"] == nil && lldp["switch_port_id"] == nil && lldp["switch_system_name"] == nil {
		return nil
	}
	return lldp
}

// lldpText decodes an ID that Redfish shows as bytes in hexadecimal although its subtype makes it a text.
func lldpText(received object, key string) string {
	given := strings.TrimSpace(received.Text(key))
	if !slices.Contains(textSubtypes, received.Text(key+"Subtype")) || !hexBytes.MatchString(given) {
		return given
	}
	raw, _ := hex.DecodeString(strings.ReplaceAll(given, ":", ""))
	text := strings.TrimRight(string(raw), "\x00")
	if text == "" || strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c > '~' }) {
		return given
	}
	return text
}

// textSubtypes are those of LLDP's IDs that are texts.
var textSubtypes = []string{"IfName", "IfAlias", "LocalAssign", "PortComp", "ChassisComp"}

// hexBytes needs three bytes, because a port may be named 41 or 49:51.
var hexBytes = regexp.MustCompile(`^[0-9A-Fa-f]{2}(:[0-9A-Fa-f]{2}){2,}$`)

// portName returns the name of the interface that has a port's address. The address that the port announces by LLDP comes first, because
// an iLO may associate one address with two ports. A port with other addresses must not pass for an interface that has its ID.
func portName(adapter, port object, interfaces []any) string {
	find := func(key, value string) string {
		for _, x := range interfaces {
			if fields, _ := x.(map[string]any); fields[key] == value {
				return resource.Text(fields["name"])
			}
		}
		return ""
	}
	associated := port.Texts("Ethernet", "AssociatedMACAddresses")
	for _, given := range append([]string{port.Text("Ethernet", "LLDPTransmit", "PortId")}, associated...) {
		if name := find("mac_address", ethernetAddress(given)); name != "" {
			return name
		}
	}
	if len(associated) > 0 && find("name", port.Text("Id")) != "" {
		return adapter.Text("Id") + "/" + port.Text("Id")
	}
	return port.Text("Id")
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
