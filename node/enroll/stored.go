// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/internal/text/jsonvalue"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// Stored is an enrolled node with all that a file can say of it.
type Stored struct {
	Enrolled
	Fields map[string]any // as the API shows them, unless they are empty, and the HardwareColumns that are known
	ports  []StoredPort
}

// NewStored takes a node as the API shows it, and shares its objects. A large fleet is held at once, so empty fields are left out.
func NewStored(fields map[string]any) *Stored {
	object := func(field string) map[string]any {
		members, _ := fields[field].(map[string]any)
		return members
	}
	text := func(field string) string { return textOf(fields, field) }
	s := &Stored{Fields: map[string]any{}, Enrolled: Enrolled{
		UUID: text("uuid"), Name: text("name"), Power: text("power_interface"), InstanceUUID: text("instance_uuid"),
		State: node.State(text("provision_state")), PowerState: node.PowerState(text("power_state")), Traits: strings.Fields(words(fields["traits"])),
		DriverInfo: object("driver_info"), NetworkData: object("network_data"), InstanceInfo: object("instance_info"),
		Retired: fields["retired"] == true, RetiredReason: text("retired_reason"),
		Maintenance: fields["maintenance"] == true, MaintenanceReason: text("maintenance_reason"),
	}}
	internal := object("driver_internal_info")
	s.Internal.Released, s.Internal.FormerNetwork = internal[node.ReleasedKey] == true, internal[node.FormerNetworkKey]
	for field, value := range fields {
		if field == "driver_internal_info" { // it is large, and Enrolled has what is needed
			continue
		}
		if !saysNothing(field, value) || isReadOnly(field) {
			s.Fields[field] = value
		}
	}
	return s
}

// saysNothing reports whether a value gives the same cells as a missing one.
func saysNothing(field string, value any) bool {
	switch v := value.(type) {
	case []any:
		return len(v) == 0
	case map[string]any:
		return len(v) == 0 && !slices.Contains(plainFields, field)
	default:
		return fieldText(field, value) == ""
	}
}

// StoredPort has the cellText of each of PortFields, which takes a third of the memory of a map.
type StoredPort []string

// NewStoredPort takes a port as the API shows it.
func NewStoredPort(port map[string]any) StoredPort {
	p := make(StoredPort, len(PortFields))
	for i, field := range PortFields {
		p[i] = cellText(port[field])
	}
	return p
}

func (p StoredPort) text(field string) string {
	if i := slices.Index(PortFields, field); i >= 0 {
		return p[i]
	}
	return ""
}

// SetPorts gives the node its ports.
func (s *Stored) SetPorts(ports []StoredPort) {
	s.ports, s.MACs = ports, nil
	for _, port := range ports {
		s.MACs = append(s.MACs, port.text("address"))
	}
}

var (
	// objectFields have one cell for each member.
	objectFields = []string{"driver_info", "extra", "instance_info", "properties"}

	// plainFields have one cell each.
	plainFields = slices.DeleteFunc(wire.Nodes.Patchable(), func(field string) bool {
		return slices.Contains(objectFields, field) || field == "network_data" || isReadOnly(field)
	})

	// PortFields are those that a file can give a port.
	PortFields = wire.Ports.Names(slices.DeleteFunc(slices.Clone(wire.Ports.Detail(wire.MaxMinor)), func(f *wire.Field[inventory.Port]) bool { return !f.Create }))

	// unexported are the fields that a file can have, but that no export has. Its stamp knows nothing of them.
	unexported = []string{"chassis_uuid", "instance_info", "instance_name", "instance_uuid", "lessee", "parent_node"}
)

// Reading is what the update of some records needs of the enrolled nodes.
type Reading struct {
	Nodes, Ports []string // their fields; none = ports are not needed
	Hardware     []string // of HardwareColumns
}

// ReadingFor returns the fields that the records name, and those that every update reads.
func ReadingFor(records []Record, defaults map[string]any) Reading {
	named := map[string]bool{}
	for key := range defaults {
		named[key] = true
	}
	for _, r := range records {
		for key := range r.Values {
			named[key] = true
		}
		for _, key := range r.columns {
			named[key] = true
		}
	}

	r := Reading{Nodes: append(slices.Clone(EnrolledFields), "driver", "fault"), Hardware: []string{"serial"}}
	for column := range named {
		key := cmp.Or(usualColumns[column], column)
		switch field, _, _ := strings.Cut(key, "."); {
		case holdsPorts(key):
			r.Ports = append(r.Ports, PortFields...)
		case IsAddressKey(key), field == "network_data":
			r.Ports = append(r.Ports, "address")
		case slices.Contains(slices.Concat(plainFields, objectFields, stateColumns), field):
			r.Nodes = append(r.Nodes, field)
		case slices.Contains(HardwareColumns, field):
			r.Hardware = append(r.Hardware, field)
		}
	}
	once := func(fields []string) []string { return slices.Compact(slices.Sorted(slices.Values(fields))) }
	return Reading{once(r.Nodes), once(r.Ports), once(r.Hardware)}
}

// cellText returns a value as it is compared: a text as it is, and anything else as JSON. So the text 64 equals the number.
func cellText(value any) string {
	if text, isText := value.(string); isText || value == nil {
		return text
	}
	encoded, _ := jsonvalue.Append(nil, value) // it was decoded from JSON
	return string(encoded)
}

// fieldText is cellText for a plain field. One that is false by default is then empty, as in an export.
func fieldText(field string, value any) string {
	if value == false && field != "automated_clean" {
		return ""
	}
	return cellText(value)
}

func traitsText(traits []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(traits))), " ")
}

// cellsOf returns what a file can change of a node, except its ports, by keys like name, extra.rack and ip. No cell is empty.
func cellsOf(n map[string]any) map[string]string {
	cells := make(map[string]string, len(n))
	put := func(key, text string) {
		if text != "" {
			cells[key] = text
		}
	}
	put("maintenance_reason", textOf(n, "maintenance_reason"))
	put("traits", traitsText(strings.Fields(words(n["traits"]))))
	for _, field := range plainFields {
		put(field, fieldText(field, n[field]))
	}
	for _, field := range objectFields {
		object, _ := n[field].(map[string]any)
		for member, value := range object {
			put(field+"."+member, cellText(value))
		}
	}
	data, _ := n["network_data"].(map[string]any)
	addNetworkCells(cells, data)
	return cells
}

func addNetworkCells(cells map[string]string, data map[string]any) {
	if len(data) == 0 {
		return
	}
	columns, _ := AddressColumns(data)
	cells["network_data"] = cellText(data)
	for column, text := range columns {
		if text != "" {
			cells[column] = text
		}
	}
}

// StampColumn is the column in which an export notes what its row has held.
const StampColumn = "export_stamp"

// isStamped reports whether a stamp records a cell. It holds no digest of a secret (L3).
func isStamped(key string) bool {
	field, member, _ := strings.Cut(key, ".")
	return !slices.Contains(unexported, field) && (member == "" || !LooksSecret(member))
}

// Stamp returns the cell of StampColumn for a node, as the API shows it and without its secrets. use is its in_use.
func Stamp(n map[string]any, macs []string, use string) string {
	var stamp cell.Stamp
	cells := cellsOf(n)
	cells["uuid"], cells["serial"], cells["in_use"] = textOf(n, "uuid"), textOf(n, "serial"), use
	for key, text := range cells {
		if text != "" && isStamped(key) {
			stamp.Add(key, text)
		}
	}
	for _, mac := range macs {
		stamp.Add("mac", mac)
	}
	return stamp.String()
}
