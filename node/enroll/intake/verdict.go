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

// judgeSerial adds to the last outcome of a machine how its serial number compares. One that differs fails it, unless it is advisory.
func judgeSerial(a wire.Arrival, found wire.Arrived) wire.Arrived {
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
func judgeColumns(n *node.Node, found wire.Arrived) wire.Arrived {
	ignored := slices.DeleteFunc(slices.Clone(found.Unapplied), func(column string) bool { return isRewritten(n, column) })
	if len(ignored) == 0 || found.Awaits != "" || found.Error != "" {
		return found
	}
	found.Status, found.Code, found.Retry = http.StatusConflict, errcode.NotApplied, errcode.No
	found.Error = fmt.Sprintf(`the node is enrolled already, and keeps other values of %.300s: `+
		`leave those columns out, change the node, or apply the file with "ferrite node enroll --update"`, strings.Join(ignored, ", "))
	return found
}

// isRewritten reports whether Ferrite's own work changes a column of a node, so that the node outgrows any file.
func isRewritten(n *node.Node, column string) bool {
	switch field, key, _ := strings.Cut(column, "."); field {
	case "instance_info", "instance_name", "instance_uuid":
		return true
	case "lessee": // a deployment's lease comes and goes
		return n.Lessee == "" || n.DriverInternalInfo[node.AutomaticLessee] == n.Lessee
	case "deploy_interface": // it is replaced for each instance
		return n.ConfiguredDeploy() == "autodetect"
	case "driver_info": // these are used up
		return slices.Contains([]string{node.ExpectedSerialKey, node.AcceptKey, node.AcceptHostKey, node.RemovedDiskKey}, key)
	case "properties":
		if key == "root_device" {
			return rootIsVolume(n)
		}
		return slices.Contains([]string{"vendor", "capabilities", "cpus", "cpu_arch", "memory_mb", "local_gb", "accelerators"}, key)
	default:
		return false
	}
}

// rootIsVolume reports whether a node has its hint for the root disk from a RAID step.
func rootIsVolume(n *node.Node) bool {
	volumes, _ := n.RaidConfig["logical_disks"].([]any)
	return slices.ContainsFunc(volumes, func(item any) bool {
		volume, _ := item.(map[string]any)
		hint := volume["root_device_hint"]
		return hint != nil && sameJSON(hint, n.Properties["root_device"])
	})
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
		if !isLogin && !sameSetting(value, n.DriverInfo[key]) {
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

// sameSetting takes the text of a cell, like "3", for the value that it spells.
func sameSetting(a, b any) bool { return spelled(a) == spelled(b) }

func spelled(value any) string {
	if text, isText := value.(string); isText {
		return text
	}
	text, _ := json.Marshal(value) // it came from text
	return string(text)
}

func sameJSON(a, b any) bool {
	first, _ := json.Marshal(a) // both came from text
	second, _ := json.Marshal(b)
	return bytes.Equal(first, second)
}
