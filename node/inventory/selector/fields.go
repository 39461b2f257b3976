// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

const (
	seeInventory = "node:inventory:get"
	seeBaselines = "baseline:get"
)

// fields is the one list behind selectors, the columns of the API and of "ferrite node list", the exports and the dashboard's table.
// People see it in this order. No row shows the secrets of URLs, which wildcards would reveal.
var fields = []Field{
	{Name: "name", Title: "Name", text: func(n *node.Node) string { return n.Name }},
	{
		Name: "power_state", Alias: "power", Title: "Power", text: func(n *node.Node) string { return powerWord(string(n.ShownPower())) },
		normalize: powerWord, allowed: []string{"on", "off", "error", "unknown"},
	},
	{Name: "provision_state", Alias: "state", Title: "Provision", InAnsible: true, text: func(n *node.Node) string { return string(n.ProvisionState) }, allowed: states()},
	{ // Ironic's field "health" is only what a Redfish BMC says of itself
		Name: "machine_health", Alias: "health", Title: "Health", Rule: "node:problems:get", Source: Elsewhere,
		normalize: strings.ToLower, allowed: append(node.HealthStates(), "unknown"),
	},

	{Name: "vendor", Title: "Vendor", Rule: seeInventory, InAnsible: true, text: func(n *node.Node) string { return n.Summary().Vendor }, anyCase: true},
	{Name: "model", Title: "Model", Rule: seeInventory, InAnsible: true, InSheet: true, text: func(n *node.Node) string { return n.Summary().Model }, anyCase: true},
	{Name: "serial", Title: "Serial number", Rule: seeInventory, InAnsible: true, InSheet: true, text: func(n *node.Node) string { return n.Summary().Serial }, anyCase: true},
	{Name: "cpus", Title: "CPU threads", Kind: Number, Rule: seeInventory, count: func(n *node.Node) int { return n.Summary().CPUs }},
	{Name: "memory_mb", Title: "Memory (MiB)", Kind: Number, Rule: seeInventory, count: func(n *node.Node) int { return n.Summary().MemoryMB }},

	{Name: "mac", Title: "MAC", Kind: MAC, Rule: "port:list", Source: Elsewhere, many: true},
	{Name: "ip", Title: "IP", Kind: IP, list: staticAddresses, many: true},
	{Name: "bmc", Title: "BMC", Kind: Host, Rule: "node:get:driver_info", Source: Driver},
	{Name: "bmc_password_key", Title: "BMC password key", Rule: "node:get:driver_internal_info", text: (*node.Node).PasswordKey},
	{
		Name: "bmc_password_set_at", Title: "BMC password set", Rule: "node:get:driver_internal_info",
		text: func(n *node.Node) string { return node.Text(n.DriverInternalInfo[node.PasswordSetAtKey]) },
	},

	{Name: "baseline", Title: "Baseline", Rule: seeBaselines, Source: Baselines, many: true},
	{Name: "drift", Title: "Drift", Rule: seeBaselines, Source: Baselines, allowed: []string{"equal", "different", "pending", "unknown", ""}, normalize: strings.ToLower},

	{Name: "resource_class", Title: "Class", InAnsible: true, text: func(n *node.Node) string { return n.ResourceClass }},
	{Name: "traits", Alias: "trait", Title: "Traits", InAnsible: true, list: func(n *node.Node) []string { return n.Traits }, many: true},
	{Name: "description", Title: "Description", InAnsible: true, text: func(n *node.Node) string { return redact.URLSecrets(n.Description) }},
	{Name: "owner", Title: "Owner", InAnsible: true, text: func(n *node.Node) string { return n.PlacedOwner }},
	{Name: "lessee", Title: "Lessee", text: func(n *node.Node) string { return n.Lessee }},
	{Name: "instance_name", Title: "Instance", InAnsible: true, text: func(n *node.Node) string { return redact.URLSecrets(n.InstanceName) }},
	{Name: "instance_uuid", Title: "Instance UUID", text: func(n *node.Node) string { return strings.ToLower(n.InstanceUUID) }, normalize: strings.ToLower},
	{Name: "erased_at", Title: "Erased", text: erasedAt, isTime: true},

	{Name: "maintenance", Title: "Maintenance", InAnsible: true, text: func(n *node.Node) string { return strconv.FormatBool(n.ShownMaintenance()) }, normalize: strings.ToLower, allowed: truths},
	{
		Name: reasonField, Title: "Maintenance reason",
		text:  func(n *node.Node) string { return redact.URLSecrets(n.ShownMaintenanceReason()) },
		parts: latestOwnReason,
	},
	{Name: "fault", Title: "Fault", text: func(n *node.Node) string { return n.Fault }, allowed: faults},
	{Name: "stayed_off", Title: "Stayed off", text: func(n *node.Node) string { return strconv.FormatBool(n.StayedOff()) }, normalize: strings.ToLower, allowed: truths},
	{Name: "kept_off", Title: "Kept off", text: func(n *node.Node) string { return strconv.FormatBool(n.KeptOff != nil) }, normalize: strings.ToLower, allowed: truths},
	{Name: "kept_off_reason", Title: "Why kept off", text: (*node.Node).StopReason, parts: func(n *node.Node) []string { return node.StopReasons(n) }},
	{Name: "restore_hold", Title: "Held by a restore", text: func(n *node.Node) string { return string(n.RestoreHold()) }, allowed: restoreHolds},
	{Name: "last_error", Title: "Last error", Rule: "node:get:last_error", text: func(n *node.Node) string { return redact.URLSecrets(n.LastError) }},
	{Name: "target_provision_state", Title: "Target state", text: func(n *node.Node) string { return string(n.TargetProvisionState) }, allowed: append(states(), "")},
	{Name: "protected", Title: "Protected", text: func(n *node.Node) string { return strconv.FormatBool(n.Protected) }, normalize: strings.ToLower, allowed: truths},
	{Name: "retired", Title: "Retired", text: func(n *node.Node) string { return strconv.FormatBool(n.Retired) }, normalize: strings.ToLower, allowed: truths},

	{Name: "driver", Title: "Driver", InAnsible: true, text: func(n *node.Node) string { return n.Driver }},
	{Name: "conductor_group", Title: "Conductor group", text: func(n *node.Node) string { return n.ConductorGroup }, normalize: strings.ToLower},
	{Name: "shard", Title: "Shard", text: func(n *node.Node) string { return n.Shard }},
	{Name: "chassis_uuid", Title: "Chassis UUID", text: func(n *node.Node) string { return strings.ToLower(n.ChassisUUID) }, normalize: strings.ToLower},
	{Name: "parent_node", Title: "Parent node", text: func(n *node.Node) string { return n.ParentNode }, normalize: strings.ToLower},
}

// objects are the fields whose members are fields too, as in extra.rack.
var objects = map[string]func(*node.Node) map[string]any{
	"extra":      func(n *node.Node) map[string]any { return n.Extra },
	"properties": func(n *node.Node) map[string]any { return n.Properties },
}

var (
	faults = []string{node.FaultPower, node.FaultClean, node.FaultRescueAbort, node.FaultService, ""}
	truths = []string{"true", "false"}

	restoreHolds = []string{string(node.RestoreOff), string(node.RestoreUnread), string(node.RestoreRunning), string(node.RestoreOther), ""}
)

func powerWord(state string) string { return cmp.Or(strings.TrimPrefix(state, "power "), "unknown") }

func erasedAt(n *node.Node) string {
	if at := n.ErasureNotes().ErasedAt; !at.IsZero() {
		return at.UTC().Format(time.RFC3339)
	}
	return ""
}

func latestOwnReason(n *node.Node) []string {
	if reason := n.LatestOwnReason(); reason != "" {
		return []string{redact.URLSecrets(reason)}
	}
	return nil
}

func states() (all []string) {
	for _, s := range node.States() {
		all = append(all, string(s))
	}
	return all
}

// staticAddresses returns the addresses of a node and of its instance, like 192.0.2.7/24.
func staticAddresses(n *node.Node) (all []string) {
	for _, a := range hostaddr.Held(n.NetworkData, n.InstanceInfo) {
		all = append(all, a.IP.String())
	}
	return slices.Compact(all)
}
