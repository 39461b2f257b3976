// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"encoding/json"
	"io"
	"maps"
	"slices"

	"ferrite/node"
)

// ScriptInventory is an Inventory in the JSON that Ansible expects from an inventory script.
type ScriptInventory struct {
	inventory *Inventory
	variables map[string]any // by host
}

// NewScriptInventory is like NewInventory.
func NewScriptInventory(drivers node.Catalog, further ...string) *ScriptInventory {
	return &ScriptInventory{NewInventory(drivers, further...), map[string]any{}}
}

// Add appends a host.
func (s *ScriptInventory) Add(n map[string]any, ports []Port) {
	name, vars := s.inventory.enter(n, ports)
	s.variables[name] = markUnsafe(vars)
}

// Write prints the inventory. It has the variables of all hosts, so Ansible never calls the script with --host.
func (s *ScriptInventory) Write(w io.Writer) error {
	document := map[string]any{"_meta": map[string]any{"hostvars": s.variables}}
	for group, hosts := range s.inventory.groups { // each host is in the group of its state
		document[group] = map[string]any{"hosts": slices.Sorted(maps.Keys(hosts))}
	}
	return json.NewEncoder(w).Encode(document)
}

// markUnsafe returns a copy of a value in which Ansible evaluates nothing. Newer versions of Ansible refuse the mark
// around an object, and a key cannot have one, so a key that may be a template is left out.
func markUnsafe(value any) any {
	switch v := value.(type) {
	case string:
		if mayBeTemplate(v) {
			return map[string]any{"__ansible_unsafe": v}
		}
	case []any:
		list := make([]any, len(v))
		for i, item := range v {
			list[i] = markUnsafe(item)
		}
		return list
	case map[string]any:
		object := make(map[string]any, len(v))
		for key, member := range v {
			if !mayBeTemplate(key) && !isTypeMark(key) {
				object[key] = markUnsafe(member)
			}
		}
		return object
	}
	return value
}
