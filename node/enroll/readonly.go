// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

var (
	// HardwareColumns are the read-only columns that describe a machine's hardware. They are no fields of a node.
	HardwareColumns = []string{"vendor", "model", "serial", "cpus", "memory_mb"}

	// stateColumns are the read-only columns that are fields of a node.
	stateColumns = []string{
		"provision_state", "target_provision_state", "power_state", "target_power_state", "health", "fault", "last_error", "protected", "protected_reason",
		"conductor", "reservation", "allocation_uuid", "created_at", "updated_at", "provision_updated_at", "inspection_started_at", "inspection_finished_at",
	}

	// derivedInput are the fields of package selector that a file sets or checks, although they are no fields of a node.
	derivedInput = []string{"mac", "ip", "bmc", "serial"}
)

// isReadOnly reports whether a column shows what Ferrite has found out or done. An export may have it, and no file changes it.
func isReadOnly(key string) bool {
	return slices.Contains(stateColumns, key) || derivedColumns[key] || strings.HasPrefix(key, "firmware.")
}

// derivedColumns are the other fields of package selector that are no fields of a node.
var derivedColumns = func() map[string]bool {
	all := map[string]bool{"firmware_versions": true}
	for _, f := range selector.Fields() {
		_, isIronics := wire.Nodes.Field(f.Name)
		all[f.Name] = !isIronics && !slices.Contains(derivedInput, f.Name)
	}
	return all
}()

// expandShortNames gives the columns state and power of a report their full names. Other values show that the headings mean something else.
func expandShortNames(values map[string]any) {
	state, power := node.State(strings.ToLower(textOf(values, "state"))), strings.TrimPrefix(strings.ToLower(textOf(values, "power")), "power ")
	if state != "" && slices.Contains(node.States(), state) && values["provision_state"] == nil {
		values["provision_state"] = string(state)
		delete(values, "state")
	}
	if slices.Contains([]string{"on", "off", "error", "unknown"}, power) && values["power_state"] == nil {
		values["power_state"] = power
		delete(values, "power")
	}
}

// writable returns a record's values without those of read-only columns.
func (r Record) writable() map[string]any {
	values := maps.Clone(r.Values)
	maps.DeleteFunc(values, func(key string, _ any) bool { return r.Origin == nil && isReadOnly(key) })
	return values
}

// readOnlyWarnings names the read-only columns of a row that enrollment does not store. An export has them without anybody's asking.
func (r Record) readOnlyWarnings() (warnings []string) {
	if r.Origin != nil || r.Values[StampColumn] != nil {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(r.Values)) {
		if isReadOnly(key) {
			warnings = append(warnings, fmt.Sprintf("the column %.40s is read-only, so it is not stored: a heading like extra.%s keeps it as a note", key, noteName(key)))
		}
	}
	return warnings
}
