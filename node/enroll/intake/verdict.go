// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/internal/text/cell"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// This file compares a node with what its source says, for every client.

// JudgeSerial adds to the last outcome of a machine how its serial number compares. One that differs fails it, unless it is advisory.
func JudgeSerial(a wire.Arrival, found wire.Arrived) wire.Arrived {
	switch {
	case a.Serial == "" || found.Awaits != "":
	case cell.Spells(a.Serial, found.Serial):
		found.SerialCheck = wire.SerialConfirmed
	case !cell.Contradicts(a.Serial, found.Serial):
		found.SerialCheck = wire.SerialNotCompared
	case a.Advisory:
		found.SerialCheck = wire.SerialDiffers
		found.Warnings = append(found.Warnings, node.WrongSerialReason(a.Serial, found.Serial)+".")
	default:
		found.SerialCheck = wire.SerialDiffers
		found.Status, found.Code, found.Retry = http.StatusConflict, errcode.Conflict, errcode.No
		found.Error = SerialMismatch(a.Serial, found.Serial)
		if found.Held { // a node that has been at work is not stopped for a wrong list
			found.Error += `; the node is in maintenance: correct the file or the node's BMC address, then run "ferrite node maintenance off NAME"`
		}
	}
	return found
}

// judgeColumns fails the last outcome of a machine whose node has not got some columns.
func judgeColumns(found wire.Arrived) wire.Arrived {
	ignored := slices.DeleteFunc(slices.Clone(found.Unapplied), isRewritten)
	if len(ignored) == 0 || found.Awaits != "" || found.Error != "" {
		return found
	}
	found.Status, found.Code, found.Retry = http.StatusConflict, errcode.NotApplied, errcode.No
	found.Error = fmt.Sprintf(`the node is enrolled already, and keeps other values of %.300s: `+
		`leave those columns out, change the node, or apply the file with "ferrite node enroll --update"`, strings.Join(ignored, ", "))
	return found
}

// isRewritten reports whether verifications, inspections or deployments change a column, so that a node outgrows any file.
func isRewritten(column string) bool {
	found := []string{"vendor", "capabilities", "cpus", "cpu_arch", "memory_mb", "local_gb"}
	field, key, _ := strings.Cut(column, ".")
	return field == "instance_info" || field == "properties" && slices.Contains(found, key)
}

// SerialMismatch words a difference.
func SerialMismatch(given, reported string) string {
	return fmt.Sprintf("the file has the serial number %.60q, but the BMC reports %.60q", given, reported)
}

// otherSettings returns the members of a source's driver_info that the node has otherwise, apart from the BMC's address and login.
func otherSettings(given map[string]any, n *node.Node) map[string]any {
	other := map[string]any{}
	for key, value := range given {
		isLogin := slices.Contains([]string{"address", "port", "username", "password"}, key[strings.LastIndexByte(key, '_')+1:])
		if !isLogin && fmt.Sprint(value) != fmt.Sprint(n.DriverInfo[key]) { // a cell has "3" for 3
			other[key] = value
		}
	}
	return other
}

// unapplied names the columns in which a source differs from an enrolled node. Secrets are not compared.
func unapplied(a wire.Arrival, n *node.Node) (columns []string) {
	if slices.ContainsFunc(a.Traits, func(trait string) bool { return !slices.Contains(n.Traits, trait) }) {
		columns = append(columns, "traits")
	}
	fields := a.Node
	info, _ := fields["driver_info"].(map[string]any)
	for key := range otherSettings(info, n) {
		if !redact.SecretName(key) {
			columns = append(columns, "driver_info."+key)
		}
	}
	for field, stored := range map[string]map[string]any{"extra": n.Extra, "properties": n.Properties, "instance_info": n.InstanceInfo} {
		given, _ := fields[field].(map[string]any)
		for key, value := range given {
			isSecret := field == "instance_info" && redact.SecretName(key)
			if !isSecret && !sameJSON(value, stored[key]) {
				columns = append(columns, field+"."+key)
			}
		}
	}
	for name, value := range fields {
		f := PlainField(name)
		if f == nil {
			continue
		}
		var given node.Node
		err := f.Set(&given, value)
		if err != nil || f.Compare(&given, n) != 0 {
			columns = append(columns, name)
		}
	}
	if data, _ := fields["network_data"].(map[string]any); len(data) > 0 && !sameJSON(data, n.NetworkData) {
		columns = append(columns, "ip")
	}

	slices.Sort(columns)
	return columns
}

// PlainField returns a field of a node that is compared with its column as one value; nil = it is another, or part of the mark.
func PlainField(name string) *wire.Field[node.Node] {
	f, known := wire.Nodes.Field(name)
	isMark := slices.Contains([]string{"maintenance", "retired", "retired_reason"}, name)
	if !known || isMark || !f.Patch {
		return nil
	}
	if f.Compare == nil || f.Refers != nil {
		return nil
	}
	return f
}

func sameJSON(a, b any) bool {
	first, _ := json.Marshal(a) // both came from text
	second, _ := json.Marshal(b)
	return bytes.Equal(first, second)
}
