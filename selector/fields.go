// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/redact"
	"ferrite/node"
)

// field says how a term reads a node, without the secrets of URLs, which wildcards would reveal. It has one of value, list, count and component.
type field struct {
	value     func(*node.Node) string
	list      func(*node.Node) []string
	count     func(*node.Node) int // 0 = unset
	component string               // whose firmware version is compared
	anyCase   bool
	allowed   []string            // all possible values; nil = any text
	normalize func(string) string // applied to the term's values; nil = none
}

var fields = map[string]field{
	"baseline":               {list: noBaseline},
	"chassis_uuid":           {value: func(n *node.Node) string { return strings.ToLower(n.ChassisUUID) }, normalize: strings.ToLower},
	"conductor_group":        {value: func(n *node.Node) string { return n.ConductorGroup }, normalize: strings.ToLower},
	"cpus":                   {count: func(n *node.Node) int { return n.Summary().CPUs }},
	"description":            {value: func(n *node.Node) string { return redact.URLSecrets(n.Description) }},
	"drift":                  {list: noBaseline, allowed: driftStates, normalize: strings.ToLower},
	"driver":                 {value: func(n *node.Node) string { return n.Driver }},
	"fault":                  {value: func(n *node.Node) string { return n.Fault }, allowed: faults},
	"instance_name":          {value: func(n *node.Node) string { return redact.URLSecrets(n.InstanceName) }},
	"instance_uuid":          {value: func(n *node.Node) string { return strings.ToLower(n.InstanceUUID) }, normalize: strings.ToLower},
	"last_error":             {value: func(n *node.Node) string { return redact.URLSecrets(n.LastError) }},
	"lessee":                 {value: func(n *node.Node) string { return n.Lessee }},
	"maintenance":            boolField(func(n *node.Node) bool { return n.Maintenance }),
	"maintenance_reason":     {value: func(n *node.Node) string { return redact.URLSecrets(n.MaintenanceReason) }},
	"memory_mb":              {count: func(n *node.Node) int { return n.Summary().MemoryMB }},
	"model":                  {value: func(n *node.Node) string { return n.Summary().Model }, anyCase: true},
	"name":                   {value: func(n *node.Node) string { return n.Name }},
	"owner":                  {value: func(n *node.Node) string { return n.PlacedOwner }},
	"parent_node":            {value: func(n *node.Node) string { return n.ParentNode }, normalize: strings.ToLower},
	"power_state":            {value: func(n *node.Node) string { return powerWord(string(n.PowerState)) }, normalize: powerWord, allowed: []string{"on", "off", "error", "unknown"}},
	"protected":              boolField(func(n *node.Node) bool { return n.Protected }),
	"provision_state":        {value: func(n *node.Node) string { return string(n.ProvisionState) }, allowed: states()},
	"resource_class":         {value: func(n *node.Node) string { return n.ResourceClass }},
	"retired":                boolField(func(n *node.Node) bool { return n.Retired }),
	"serial":                 {value: func(n *node.Node) string { return n.Summary().Serial }, anyCase: true},
	"shard":                  {value: func(n *node.Node) string { return n.Shard }},
	"target_provision_state": {value: func(n *node.Node) string { return string(n.TargetProvisionState) }, allowed: append(states(), "")},
	"traits":                 {list: func(n *node.Node) []string { return n.Traits }},
	"vendor":                 {value: func(n *node.Node) string { return n.Summary().Vendor }, anyCase: true},
}

// objects are the fields whose members a term can read, as in extra.rack.
var objects = map[string]func(*node.Node) map[string]any{
	"extra":      func(n *node.Node) map[string]any { return n.Extra },
	"properties": func(n *node.Node) map[string]any { return n.Properties },
}

var (
	aliases = map[string]string{"power": "power_state", "state": "provision_state", "trait": "traits"}
	faults  = []string{node.FaultPower, node.FaultClean, node.FaultRescueAbort, node.FaultService, ""}
)

func powerWord(state string) string { return cmp.Or(strings.TrimPrefix(state, "power "), "unknown") }

func states() (all []string) {
	for _, s := range node.States() {
		all = append(all, string(s))
	}
	return all
}

func boolField(get func(*node.Node) bool) field {
	return field{value: func(n *node.Node) string { return strconv.FormatBool(get(n)) }, normalize: strings.ToLower, allowed: []string{"true", "false"}}
}

// findField resolves the left side of a term to a field and its API name.
func findField(text string) (string, field, error) {
	name := cmp.Or(aliases[text], text)
	if f, ok := fields[name]; ok {
		return name, f, nil
	}
	if component, ok := strings.CutPrefix(name, "firmware."); ok {
		if !isComponent(component) {
			return "", field{}, fmt.Errorf(`unknown component %.80q: wanted bios, bmc, nic, nic:ID or a name that "ferrite node firmware --all" lists`, component)
		}
		return "firmware", field{component: component}, nil
	}
	path := strings.Split(name, ".")
	object := objects[path[0]]
	switch {
	case object == nil || len(path) == 1 || slices.Contains(path, ""):
		return "", field{}, fmt.Errorf("unknown field: wanted extra.KEY, properties.KEY, firmware.COMPONENT or one of %s", strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
	case slices.ContainsFunc(path, node.WriteOnlyKey): // wildcards would reveal the value character by character
		return "", field{}, fmt.Errorf("%.80s holds a secret and cannot be compared", name)
	}
	return path[0], field{list: func(n *node.Node) []string { return members(object(n), path[1:]) }}, nil
}

// members returns the scalar at a path, or the scalars of the list there, as text. It skips objects because they may contain secrets.
func members(v any, path []string) []string {
	for _, key := range path {
		object, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		v = object[key]
	}
	switch v := v.(type) {
	case string:
		return []string{redact.URLSecrets(v)}
	case []string:
		return v
	case []any:
		var all []string
		for _, item := range v {
			all = append(all, members(item, nil)...)
		}
		return all
	case float64:
		return []string{strconv.FormatFloat(v, 'f', -1, 64)}
	case bool, fmt.Stringer: // json.Number
		return []string{fmt.Sprint(v)}
	default:
		return nil
	}
}
