// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package lldp

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"ferrite/internal/text/prose"
)

// Types and subtypes of LLDP TLVs (IEEE 802.1AB).
const (
	tlvChassis, tlvPort, tlvPortDescription, tlvSystemName, tlvSystemDescription = 1, 2, 4, 5, 6
	tlvCapabilities, tlvManagement, tlvOrganization                              = 7, 8, 127

	chassisMAC, portMAC = 4, 3 // the subtype after each is a network address
	maxTLV              = 511
	ieee8021, ieee8023  = "\x00\x80\xc2", "\x00\x12\x0f"
)

// switchCapabilities are in the order of their bits, from bit 1.
var switchCapabilities = []string{"Repeater", "Bridge", "WLAN", "Router", "Telephone", "DOCSIS cable device", "Station only", "C-Vlan", "S-Vlan", "TPMR"}

type tlv struct {
	kind  int
	value []byte // not empty
}

// Frame is what one interface has received.
type Frame []tlv

// Received finds the frame of an interface of an agent's inventory. The agent sends pairs of type and hexadecimal value; malformed ones are skipped.
func Received(card any, pluginData map[string]any) (all Frame) {
	fields, _ := card.(map[string]any)
	name, _ := fields["name"].(string)
	byName, _ := pluginData["lldp_raw"].(map[string]any)
	pairs, ok := byName[name].([]any)
	if !ok {
		pairs, _ = fields["lldp"].([]any)
	}
	for _, item := range pairs[:min(len(pairs), 512)] {
		pair, _ := item.([]any)
		if len(pair) < 2 {
			continue
		}
		kind, _ := strconv.Atoi(fmt.Sprint(pair[0]))
		digits, _ := pair[1].(string)
		if len(digits) > 2*maxTLV {
			continue
		}
		if value, err := hex.DecodeString(digits); err == nil && len(value) > 0 {
			all = append(all, tlv{kind, value})
		}
	}
	return all
}

// Link returns a local_link_connection.
func (f Frame) Link() map[string]any {
	link := map[string]any{}
	for _, t := range f {
		switch v := t.value; {
		case len(v) < 2 || len(v) > 256:
		case t.kind == tlvChassis && v[0] == chassisMAC && len(v) == 7:
			link["switch_id"] = identifier(v, chassisMAC)
		case t.kind == tlvPort:
			link["port_id"] = identifier(v, portMAC)
		case t.kind == tlvSystemName:
			link["switch_info"] = prose.Printable(string(v))
		}
	}
	return link
}

// Facts returns the frame's content under the names of Ironic's parsed_lldp.
func (f Frame) Facts() map[string]any {
	all := facts{}
	for _, t := range f {
		all.read(t)
	}
	return all
}

type facts map[string]any

func (f facts) add(key string, v any) {
	list, _ := f[key].([]any)
	f[key] = append(list, v)
}

// flags reads the bits "supported" and "enabled".
func (f facts) flags(feature string, bits byte) {
	f[feature+"_support"], f[feature+"_enabled"] = bits&1 != 0, bits&2 != 0
}

func (f facts) read(t tlv) {
	switch v := t.value; {
	case t.kind == tlvChassis:
		f["switch_chassis_id"] = identifier(v, chassisMAC)
	case t.kind == tlvPort:
		f["switch_port_id"] = identifier(v, portMAC)
	case t.kind == tlvPortDescription:
		f["switch_port_description"] = prose.Printable(string(v))
	case t.kind == tlvSystemName:
		f["switch_system_name"] = prose.Printable(string(v))
	case t.kind == tlvSystemDescription:
		f["switch_system_description"] = prose.Printable(string(v))
	case t.kind == tlvCapabilities && len(v) == 4:
		f["switch_capabilities_support"], f["switch_capabilities_enabled"] = capabilityNames(v[:2]), capabilityNames(v[2:])
	case t.kind == tlvManagement && v[0] > 1 && int(v[0]) < len(v):
		f.add("switch_mgmt_addresses", address(v[2:1+int(v[0])]))
	case t.kind == tlvOrganization && len(v) >= 6:
		f.readIEEE(string(v[:4]), v[4:])
	}
}

// readIEEE reads the extensions of 802.1Q and 802.3; kind is organization and subtype, and v has at least two bytes.
func (f facts) readIEEE(kind string, v []byte) {
	switch {
	case kind == ieee8021+"\x01":
		f["switch_port_untagged_vlan_id"] = bigEndian(v[:2])
	case kind == ieee8021+"\x02" && len(v) == 3:
		f.flags("switch_port_protocol_vlan", v[0]>>1)
		f.add("switch_port_protocol_vlan_ids", bigEndian(v[1:]))
	case kind == ieee8021+"\x03" && len(v) >= 3:
		f.add("switch_port_vlans", map[string]any{"id": bigEndian(v[:2]), "name": prose.Printable(strings.TrimRight(string(v[3:]), "\x00"))})
	case kind == ieee8021+"\x04":
		f.add("switch_protocol_identities", hex.EncodeToString(v[1:]))
	case kind == ieee8021+"\x06":
		f["switch_port_management_vlan_id"] = bigEndian(v[:2])
	case (kind == ieee8021+"\x07" || kind == ieee8023+"\x03") && len(v) == 5:
		f.flags("switch_port_link_aggregation", v[0])
		f["switch_port_link_aggregation_id"] = bigEndian(v[1:])
	case kind == ieee8023+"\x01":
		f.flags("switch_port_autonegotiation", v[0])
	case kind == ieee8023+"\x04":
		f["switch_port_mtu"] = bigEndian(v[:2])
	}
}

// identifier reads the ID of a chassis or a port, whose first byte says whether it is an address or a text.
func identifier(v []byte, mac byte) string {
	switch {
	case v[0] == mac:
		return address(v[1:])
	case v[0] == mac+1 && len(v) > 2:
		return address(v[2:])
	default:
		return prose.Printable(string(v[1:]))
	}
}

// address writes an IP or MAC address.
func address(v []byte) string {
	if ip, ok := netip.AddrFromSlice(v); ok {
		return ip.String()
	}
	return strings.ReplaceAll(fmt.Sprintf("% x", v), " ", ":")
}

func bigEndian(v []byte) (n float64) {
	for _, b := range v {
		n = n*256 + float64(b)
	}
	return n
}

func capabilityNames(bits []byte) []any {
	names := []any{}
	for i, name := range switchCapabilities {
		if int(bigEndian(bits))&(2<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
