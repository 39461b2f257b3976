// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/node/inventory/wire"
)

// Stored is an enrolled node with all that a file can say of it.
type Stored struct {
	Enrolled
	Fields map[string]any   // as the API shows them, and the HardwareColumns that are known
	Ports  []map[string]any // likewise
}

// NewStored reads a node as the API has written it.
func NewStored(raw []byte) (_ *Stored, err error) {
	s := &Stored{}
	if s.Fields, err = wire.DecodeObject(raw); err != nil {
		return nil, err
	}
	delete(s.Fields, "driver_internal_info") // it is large, and Enrolled has what is needed
	return s, json.Unmarshal(raw, &s.Enrolled)
}

// SetPorts gives the node its ports, as the API shows them.
func (s *Stored) SetPorts(ports []map[string]any) {
	s.Ports, s.MACs = ports, nil
	for _, port := range ports {
		s.MACs = append(s.MACs, textOf(port, "address"))
	}
}

var (
	// objectFields have one cell for each member.
	objectFields = []string{"driver_info", "extra", "instance_info", "properties"}

	// plainFields have one cell each.
	plainFields = slices.DeleteFunc(wire.Nodes.Patchable(), func(field string) bool {
		return slices.Contains(objectFields, field) || field == "network_data" || isReadOnly(field)
	})

	// unexported are the fields that a file can have, but that no export has. Its stamp knows nothing of them.
	unexported = []string{"chassis_uuid", "instance_info", "instance_name", "instance_uuid", "lessee", "parent_node"}
)

// StoredFields returns the fields of a node that the update of some records reads.
func StoredFields(records []Record) []string {
	fields := slices.Concat(EnrolledFields, plainFields, objectFields, []string{"fault"})
	for _, column := range stateColumns {
		if slices.ContainsFunc(records, func(r Record) bool { return r.Values[column] != nil }) {
			fields = append(fields, column)
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields)
}

// cellText returns a value as it is compared: a text as it is, and anything else as JSON. So the text 64 equals the number.
func cellText(value any) string {
	if text, isText := value.(string); isText || value == nil {
		return text
	}
	encoded, _ := json.Marshal(value) // it was decoded from JSON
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
	cells := map[string]string{"maintenance_reason": textOf(n, "maintenance_reason"), "traits": traitsText(strings.Fields(words(n["traits"])))}
	for _, field := range plainFields {
		cells[field] = fieldText(field, n[field])
	}
	for _, field := range objectFields {
		object, _ := n[field].(map[string]any)
		for member, value := range object {
			cells[field+"."+member] = cellText(value)
		}
	}
	if data, _ := n["network_data"].(map[string]any); len(data) > 0 {
		columns, _ := AddressColumns(data)
		cells["network_data"] = cellText(data)
		maps.Copy(cells, columns)
	}
	maps.DeleteFunc(cells, func(_, text string) bool { return text == "" })
	return cells
}

// StampColumn is the column in which an export notes what its row has held.
const StampColumn = "export_stamp"

// isStamped reports whether a stamp records a cell. It holds no digest of a secret (L3).
func isStamped(key string) bool {
	field, member, _ := strings.Cut(key, ".")
	return !slices.Contains(unexported, field) && (member == "" || !LooksSecret(member))
}

// Stamp returns the cell of StampColumn for a node and its ports, as the API shows them and without their secrets. use is its in_use.
func Stamp(n map[string]any, ports []map[string]any, use string) string {
	var stamp cell.Stamp
	cells := cellsOf(n)
	cells["uuid"], cells["serial"], cells["in_use"] = textOf(n, "uuid"), textOf(n, "serial"), use
	for key, text := range cells {
		if text != "" && isStamped(key) {
			stamp.Add(key, text)
		}
	}
	for _, port := range ports {
		stamp.Add("mac", textOf(port, "address"))
	}
	return stamp.String()
}
