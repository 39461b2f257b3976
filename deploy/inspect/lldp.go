// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"strings"

	"ferrite/node"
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

// tlvs returns what an interface has received. The agent sends pairs of type and hexadecimal value; malformed ones are skipped.
func (r *run) tlvs(card any) (all []tlv) {
	pairs, ok := at(r.plugin, "lldp_raw", text(at(card, "name"))).([]any)
	if !ok {
		pairs, _ = at(card, "lldp").([]any)
	}
	for _, pair := range pairs[:min(len(pairs), 512)] {
		kind, _ := number(at(pair, "0"))
		digits, _ := at(pair, "1").(string)
		if len(digits) > 2*maxTLV {
			continue
		}
		if value, err := hex.DecodeString(digits); err == nil && len(value) > 0 {
			all = append(all, tlv{int(kind), value})
		}
	}
	return all
}

// neighbour returns a local_link_connection.
func neighbour(tlvs []tlv) map[string]any {
	link := map[string]any{}
	for _, t := range tlvs {
		switch v := t.value; {
		case len(v) < 2 || len(v) > 256:
		case t.kind == tlvChassis && v[0] == chassisMAC && len(v) == 7:
			link["switch_id"] = identifier(v, chassisMAC)
		case t.kind == tlvPort:
			link["port_id"] = identifier(v, portMAC)
		case t.kind == tlvSystemName:
			link["switch_info"] = printable(string(v))
		}
	}
	return link
}

// parseLLDP writes parsed_lldp to the plugin data, under Ironic's names.
func (r *run) parseLLDP() error {
	cards, _ := r.inventory["interfaces"].([]any)
	parsed := map[string]any{}
	for _, card := range cards[:min(len(cards), maxInterfaces)] {
		facts := lldpFacts{}
		for _, t := range r.tlvs(card) {
			facts.read(t)
		}
		if len(facts) > 0 {
			parsed[text(at(card, "name"))] = map[string]any(facts)
		}
	}
	if len(parsed) > 0 {
		r.plugin = node.With(r.plugin, "parsed_lldp", parsed)
	}
	return nil
}

type lldpFacts map[string]any

func (f lldpFacts) add(key string, v any) {
	list, _ := f[key].([]any)
	f[key] = append(list, v)
}

// flags reads the bits "supported" and "enabled".
func (f lldpFacts) flags(feature string, bits byte) {
	f[feature+"_support"], f[feature+"_enabled"] = bits&1 != 0, bits&2 != 0
}

func (f lldpFacts) read(t tlv) {
	switch v := t.value; {
	case t.kind == tlvChassis:
		f["switch_chassis_id"] = identifier(v, chassisMAC)
	case t.kind == tlvPort:
		f["switch_port_id"] = identifier(v, portMAC)
	case t.kind == tlvPortDescription:
		f["switch_port_description"] = printable(string(v))
	case t.kind == tlvSystemName:
		f["switch_system_name"] = printable(string(v))
	case t.kind == tlvSystemDescription:
		f["switch_system_description"] = printable(string(v))
	case t.kind == tlvCapabilities && len(v) == 4:
		f["switch_capabilities_support"], f["switch_capabilities_enabled"] = capabilityNames(v[:2]), capabilityNames(v[2:])
	case t.kind == tlvManagement && v[0] > 1 && int(v[0]) < len(v):
		f.add("switch_mgmt_addresses", address(v[2:1+int(v[0])]))
	case t.kind == tlvOrganization && len(v) >= 6:
		f.readIEEE(string(v[:4]), v[4:])
	}
}

// readIEEE reads the extensions of 802.1Q and 802.3; kind is organization and subtype, and v has at least two bytes.
func (f lldpFacts) readIEEE(kind string, v []byte) {
	switch {
	case kind == ieee8021+"\x01":
		f["switch_port_untagged_vlan_id"] = bigEndian(v[:2])
	case kind == ieee8021+"\x02" && len(v) == 3:
		f.flags("switch_port_protocol_vlan", v[0]>>1)
		f.add("switch_port_protocol_vlan_ids", bigEndian(v[1:]))
	case kind == ieee8021+"\x03" && len(v) >= 3:
		f.add("switch_port_vlans", map[string]any{"id": bigEndian(v[:2]), "name": printable(strings.TrimRight(string(v[3:]), "\x00"))})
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
		return printable(string(v[1:]))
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
