// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

type port = inventory.Port

// Ports is the table of a port's fields (spec api-endpoints.md, port keys).
var Ports = newTable("port", []string{"address"},
	computedUUID("uuid", func(x *port) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *port) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *port) *time.Time { return &x.UpdatedAt }),
	address("address", func(x *port) *string { return &x.Address }).editable().short(),
	object("extra", false, func(x *port) *map[string]any { return &x.Extra }).editable(),
	object("internal_info", true, func(x *port) *map[string]any { return &x.InternalInfo }).since(18),
	boolean("is_smartnic", false, func(x *port) *bool { return &x.IsSmartNIC }).since(53).editable(),
	linkConnection("local_link_connection", func(x *port) *map[string]any { return &x.LocalLinkConnection }).since(19).editable(),
	text("physical_network", 64, func(x *port) *string { return &x.PhysicalNetwork }).since(34).editable(),
	boolean("pxe_enabled", true, func(x *port) *bool { return &x.PXEEnabled }).since(19).editable(),
	reference(ToNode, "node_uuid", 36, func(x *port) *string { return &x.NodeUUID }).check(checkUUID("node_uuid")).editable(),
	hidden(text("node_ident", 255, func(x *port) *string { return &x.NodeUUID }).since(94).editable()),
	text("name", 255, func(x *port) *string { return &x.Name }).check(checkPortName).since(88).editable(),
	text("description", 255, func(x *port) *string { return &x.Description }).since(97).editable(),
	text("vendor", 32, func(x *port) *string { return &x.Vendor }).since(100).editable(),
	text("category", 80, func(x *port) *string { return &x.Category }).since(101).editable(),
	boolean("available_for_dynamic_portgroup", true, func(x *port) *bool { return &x.DynamicPortgroup }).since(111).editable(),
	links("links", "ports", "", func(x *port) string { return x.UUID }).short(),
	reference(ToPortgroup, "portgroup_uuid", 36, func(x *port) *string { return &x.PortgroupUUID }).check(checkUUID("portgroup_uuid")).since(24).editable(),
)

func hidden[T any](f Field[T]) Field[T] { f.Hidden, f.Compare = true, nil; return f }

// address is a MAC address, in any case on the way in and lower case on the way out.
func address(name string, p func(*port) *string) Field[port] {
	f := plain(name, 0, p)
	f.Set = func(x *port, val any) error {
		s, ok := val.(string)
		if !ok {
			return fmt.Errorf("%s: Expected a MAC address but received %s", name, misread(val, "a MAC address"))
		}
		mac, err := inventory.NormalizeMAC(s)
		if err == nil {
			*p(x) = mac
		}
		return err
	}
	return f
}

// checkPortName takes any text, as Ironic does: ports are called "r01n01:NIC.Slot.1-1".
func checkPortName(val any) error {
	if s, ok := val.(string); ok && IsUUID(s) {
		return fmt.Errorf("name: wanted something else than a UUID, found %s", s)
	}
	return nil
}

// switchID matches a MAC address, or an OpenFlow datapath ID with or without the 0x that Open vSwitch prints.
var switchID = regexp.MustCompile(`^([0-9a-f]{2}(:[0-9a-f]{2}){5}|(0x)?[0-9a-f]{16})$`)

// linkConnection is where a port is plugged in. A new switch_id is checked and lowercased, because other services look ports up by it.
// One that the port already has stays as it is: earlier versions stored any text.
func linkConnection(name string, p func(*port) *map[string]any) Field[port] {
	f := object(name, false, p).check(checkLinkConnection)
	set := f.Set
	f.Set = func(x *port, val any) error {
		stored := (*p(x))["switch_id"]
		if err := set(x, val); err != nil {
			return err
		}
		id, given := (*p(x))["switch_id"].(string)
		if !given || stored == id {
			return nil
		}
		if !switchID.MatchString(strings.ToLower(id)) {
			return fmt.Errorf("Expected a MAC address or OpenFlow datapath ID as switch_id but received %s: "+ // a text for clients, as Ironic words it
				"wanted six pairs of hexadecimal digits with colons, or 16 such digits; the switch's name belongs in switch_info", Shown(id))
		}
		*p(x) = node.With(*p(x), "switch_id", strings.ToLower(id))
		return nil
	}
	return f
}

// linkKeys are what local_link_connection may hold.
var linkKeys = []string{"switch_id", "port_id", "switch_info", "network_type", "hostname", "vtep-logical-switch", "vtep-physical-switch"}

func checkLinkConnection(val any) error {
	m, ok := val.(map[string]any)
	if !ok {
		return fmt.Errorf("local_link_connection: found %s, wanted type 'object', 'null'", kindOf(val))
	}
	for k, v := range m {
		if !slices.Contains(linkKeys, k) {
			return fmt.Errorf("local_link_connection: unknown key %q, wanted one of %s", k, strings.Join(linkKeys, ", "))
		}
		if _, ok := v.(string); !ok {
			return fmt.Errorf("local_link_connection: wanted a string for %s, found %s", k, misread(v, "text"))
		}
	}
	switch {
	case m["network_type"] != nil && m["network_type"] != "managed" && m["network_type"] != "unmanaged":
		return fmt.Errorf("local_link_connection: wanted network_type managed or unmanaged, found %s", Shown(m["network_type"]))
	case len(m) == 0, m["network_type"] == "unmanaged":
	case m["port_id"] == nil:
		return fmt.Errorf("local_link_connection: 'port_id' is a required property")
	case m["vtep-logical-switch"] != nil && m["vtep-physical-switch"] != nil:
	case m["switch_id"] == nil && m["hostname"] == nil:
		return fmt.Errorf("local_link_connection: 'switch_id' is a required property ('hostname' for a smart NIC)")
	}
	return nil
}

// CheckLink checks the rules of local_link_connection that depend on the microversion or on other fields of the port.
func CheckLink(p *inventory.Port, minor int) error {
	link := p.LocalLinkConnection
	vtep := link["vtep-logical-switch"] != nil || link["vtep-physical-switch"] != nil
	switch {
	case link["network_type"] != nil && minor < 64:
		return notAcceptable("local_link_connection.network_type", 64)
	case vtep && minor < 90:
		return notAcceptable("a VTEP switch in local_link_connection", 90)
	case vtep && minor >= 105:
		return invalid("local_link_connection: VTEP switches were removed in 1.105: wanted switch_id and port_id")
	case p.IsSmartNIC && (link["port_id"] == nil || link["hostname"] == nil):
		return invalid("Smart NIC port must have port_id and hostname in local_link_connection")
	}
	return nil
}
