// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/enroll"
	"ferrite/node/inventory/hostaddr"
	"ferrite/node/inventory/selector"
)

var (
	// plainFields are exported as they are. The fields of an instance are not, nor those that refer to other resources.
	plainFields = append([]string{
		"name", "uuid", "driver", "resource_class", "description", "owner", "conductor_group", "shard", "disable_power_off", "retired", "retired_reason",
		"maintenance", "maintenance_reason",
	}, interfaceFields()...)
	objectFields = []string{"extra", "properties", "driver_info"}

	recordFields = slices.Concat(plainFields, objectFields, []string{"automated_clean", "traits", "network_data", "instance_info", "provision_state", "instance_uuid", "fault", "driver_internal_info"})

	// The rows of selector's list say which further fields an export has.
	sheetColumns     = fieldsWhere(func(f selector.Field) bool { return f.InSheet })
	ansibleVariables = append(fieldsWhere(func(f selector.Field) bool { return f.InAnsible }), "uuid", "extra", "properties")

	copiedFields = slices.Concat(plainFields, objectFields, sheetColumns)

	// SheetFields are the fields of a node that a Sheet for enrollment reads.
	SheetFields = slices.Concat(recordFields, sheetColumns)
	// InventoryFields are those that an Inventory reads.
	InventoryFields = slices.Concat(recordFields, ansibleVariables)

	// freeStates are those in which a machine runs no instance.
	freeStates = []node.State{
		node.Enroll, node.Verifying, node.Manageable, node.Available, node.Inspecting, node.InspectWait, node.InspectFailed,
		node.Cleaning, node.CleanWait, node.CleanFailed,
	}

	plainMember = regexp.MustCompile(`^[\pL\d_][\pL\d_/-]*$`)
)

func fieldsWhere(wanted func(selector.Field) bool) (names []string) {
	for _, f := range selector.Fields() {
		if wanted(f) {
			names = append(names, f.Name)
		}
	}
	return names
}

func interfaceFields() (fields []string) {
	for _, kind := range node.InterfaceKinds {
		fields = append(fields, kind+"_interface")
	}
	return fields
}

// columnsOf returns a node's values by the columns of enrollment, with whole objects under objectFields.
func columnsOf(n map[string]any, ports []Port, drivers node.Catalog) map[string]any {
	row := make(map[string]any, len(copiedFields))
	row["automated_clean"] = n["automated_clean"]
	for _, field := range copiedFields {
		if value := n[field]; value != nil && value != false {
			row[field] = value
		}
	}
	var traits []string
	for _, trait := range listOf(n["traits"]) {
		traits = append(traits, fmt.Sprint(trait))
	}
	row["traits"] = strings.Join(traits, " ")
	addLogin(row, drivers)
	addUse(row, n)
	addNetwork(row, objectOf(n["network_data"]), ports)
	addForUpdate(row, n, ports)
	maps.DeleteFunc(row, func(_ string, value any) bool { return value == nil || value == "" })
	return row
}

// addLogin moves the members of driver_info that have a column for all drivers.
func addLogin(row map[string]any, drivers node.Catalog) {
	info := maps.Clone(objectOf(row["driver_info"]))
	for _, column := range []string{"bmc", "bmc_port", "bmc_user"} {
		path, err := enroll.PatchPath(column, textOf(row["power_interface"]), drivers)
		if key := strings.TrimPrefix(path, "/driver_info/"); err == nil && info[key] != nil && info[key] != "" {
			row[column] = info[key]
			delete(info, key)
		}
	}
	row["driver_info"] = info
}

// addUse marks a machine that must not be erased where the file is enrolled. It omits what Ferrite has set by itself.
func addUse(row, n map[string]any) {
	record := node.Node{Retired: n["retired"] == true, RetiredReason: textOf(n["retired_reason"]), DriverInternalInfo: objectOf(n["driver_internal_info"])}
	if record.EnrolledInUse() {
		use := strings.TrimSpace(strings.TrimPrefix(record.RetiredReason, node.InUsePrefix))
		if enroll.MeansFree(use) { // the reason was removed or reworded
			use = "yes"
		}
		row["in_use"], row["retired"], row["retired_reason"] = use, nil, nil
	} else if state := textOf(n["provision_state"]); !slices.Contains(freeStates, node.State(state)) {
		row["in_use"] = state
	} else if n["instance_uuid"] != nil {
		row["in_use"] = enroll.Allocated
	}
	if textOf(n["fault"]) == string(node.FaultPower) || row["in_use"] != nil && strings.HasPrefix(textOf(n["maintenance_reason"]), node.InUsePrefix) {
		row["maintenance"], row["maintenance_reason"] = nil, nil
	}
}

// addNetwork uses the columns mac and ip if they say everything, and ports and network_data otherwise.
func addNetwork(row, data map[string]any, ports []Port) {
	var macs, bodies []string
	plain := true
	for _, port := range slices.SortedFunc(slices.Values(ports), func(a, b Port) int { return cmp.Compare(a.address, b.address) }) {
		macs, bodies, plain = append(macs, port.address), append(bodies, port.json()), plain && port.body == ""
	}
	if plain {
		row["mac"] = strings.Join(macs, " ")
	} else {
		row["ports"] = encoded("[" + strings.Join(bodies, ",") + "]")
	}
	if config, mac, ok := hostaddr.Read(data); ok && slices.Contains(macs, mac) {
		text := config.Text()
		row["ip"], row["gateway"], row["dns"] = text.IP, text.Gateway, text.DNS
		if mac != macs[0] {
			row["ip_mac"] = mac
		}
	} else if len(data) > 0 {
		row["network_data"] = data
	}
}

func sortedKeys(object map[string]any) []string {
	keys := slices.AppendSeq(make([]string, 0, len(object)), maps.Keys(object))
	slices.Sort(keys)
	return keys
}

func textOf(value any) string {
	text, _ := value.(string)
	return text
}

func objectOf(value any) map[string]any {
	object, _ := value.(map[string]any)
	return object
}

func listOf(value any) []any {
	list, _ := value.([]any)
	return list
}
