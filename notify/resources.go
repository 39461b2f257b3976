// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

// The payloads of resources other than nodes.
var (
	portCRUD = about("PortCRUDPayload", "1.8", func(x *inventory.Port) string { return x.NodeUUID }, map[string]func(*writer, *inventory.Port){
		"address":                         textOf(func(x *inventory.Port) string { return x.Address }),
		"available_for_dynamic_portgroup": func(w *writer, x *inventory.Port) { w.bool(x.DynamicPortgroup) },
		"category":                        textOf(func(x *inventory.Port) string { return x.Category }),
		"created_at":                      dateOf(func(x *inventory.Port) time.Time { return x.CreatedAt }),
		"description":                     textOf(func(x *inventory.Port) string { return x.Description }),
		"extra":                           objectOf(func(x *inventory.Port) map[string]any { return x.Extra }),
		"is_smartnic":                     func(w *writer, x *inventory.Port) { w.bool(x.IsSmartNIC) },
		"local_link_connection":           objectOf(func(x *inventory.Port) map[string]any { return x.LocalLinkConnection }),
		"name":                            textOf(func(x *inventory.Port) string { return x.Name }),
		"node_uuid":                       func(w *writer, x *inventory.Port) { w.string(x.NodeUUID) },
		"physical_network":                textOf(func(x *inventory.Port) string { return x.PhysicalNetwork }),
		"portgroup_uuid":                  textOf(func(x *inventory.Port) string { return x.PortgroupUUID }),
		"pxe_enabled":                     func(w *writer, x *inventory.Port) { w.bool(x.PXEEnabled) },
		"updated_at":                      dateOf(func(x *inventory.Port) time.Time { return x.UpdatedAt }),
		"uuid":                            func(w *writer, x *inventory.Port) { w.string(x.UUID) },
		"vendor":                          textOf(func(x *inventory.Port) string { return x.Vendor }),
	})
	portgroupCRUD = about("PortgroupCRUDPayload", "1.3", func(x *inventory.Portgroup) string { return x.NodeUUID }, map[string]func(*writer, *inventory.Portgroup){
		"address":                    textOf(func(x *inventory.Portgroup) string { return x.Address }),
		"category":                   textOf(func(x *inventory.Portgroup) string { return x.Category }),
		"created_at":                 dateOf(func(x *inventory.Portgroup) time.Time { return x.CreatedAt }),
		"dynamic_portgroup":          func(w *writer, x *inventory.Portgroup) { w.bool(x.Dynamic) },
		"extra":                      objectOf(func(x *inventory.Portgroup) map[string]any { return x.Extra }),
		"mode":                       textOf(func(x *inventory.Portgroup) string { return x.Mode }),
		"name":                       textOf(func(x *inventory.Portgroup) string { return x.Name }),
		"node_uuid":                  func(w *writer, x *inventory.Portgroup) { w.string(x.NodeUUID) },
		"physical_network":           textOf(func(x *inventory.Portgroup) string { return x.PhysicalNetwork }),
		"properties":                 objectOf(func(x *inventory.Portgroup) map[string]any { return x.Properties }),
		"standalone_ports_supported": func(w *writer, x *inventory.Portgroup) { w.bool(x.StandalonePorts) },
		"updated_at":                 dateOf(func(x *inventory.Portgroup) time.Time { return x.UpdatedAt }),
		"uuid":                       func(w *writer, x *inventory.Portgroup) { w.string(x.UUID) },
	})
	connectorCRUD = about("VolumeConnectorCRUDPayload", "1.0", func(x *inventory.VolumeConnector) string { return x.NodeUUID }, map[string]func(*writer, *inventory.VolumeConnector){
		"connector_id": textOf(func(x *inventory.VolumeConnector) string { return x.ConnectorID }),
		"created_at":   dateOf(func(x *inventory.VolumeConnector) time.Time { return x.CreatedAt }),
		"extra":        objectOf(func(x *inventory.VolumeConnector) map[string]any { return x.Extra }),
		"node_uuid":    func(w *writer, x *inventory.VolumeConnector) { w.string(x.NodeUUID) },
		"type":         textOf(func(x *inventory.VolumeConnector) string { return x.Type }),
		"updated_at":   dateOf(func(x *inventory.VolumeConnector) time.Time { return x.UpdatedAt }),
		"uuid":         func(w *writer, x *inventory.VolumeConnector) { w.string(x.UUID) },
	})
	targetCRUD = about("VolumeTargetCRUDPayload", "1.0", func(x *inventory.VolumeTarget) string { return x.NodeUUID }, map[string]func(*writer, *inventory.VolumeTarget){
		"boot_index":  func(w *writer, x *inventory.VolumeTarget) { w.int(x.BootIndex) },
		"created_at":  dateOf(func(x *inventory.VolumeTarget) time.Time { return x.CreatedAt }),
		"extra":       objectOf(func(x *inventory.VolumeTarget) map[string]any { return x.Extra }),
		"node_uuid":   func(w *writer, x *inventory.VolumeTarget) { w.string(x.NodeUUID) },
		"properties":  func(w *writer, x *inventory.VolumeTarget) { w.object(x.Properties, true) },
		"updated_at":  dateOf(func(x *inventory.VolumeTarget) time.Time { return x.UpdatedAt }),
		"uuid":        func(w *writer, x *inventory.VolumeTarget) { w.string(x.UUID) },
		"volume_id":   textOf(func(x *inventory.VolumeTarget) string { return x.VolumeID }),
		"volume_type": textOf(func(x *inventory.VolumeTarget) string { return x.VolumeType }),
	})
	chassisCRUD = about("ChassisCRUDPayload", "1.0", nil, map[string]func(*writer, *inventory.Chassis){
		"created_at":  dateOf(func(x *inventory.Chassis) time.Time { return x.CreatedAt }),
		"description": textOf(func(x *inventory.Chassis) string { return x.Description }),
		"extra":       objectOf(func(x *inventory.Chassis) map[string]any { return x.Extra }),
		"updated_at":  dateOf(func(x *inventory.Chassis) time.Time { return x.UpdatedAt }),
		"uuid":        func(w *writer, x *inventory.Chassis) { w.string(x.UUID) },
	})
	deployTemplateCRUD = about("DeployTemplateCRUDPayload", "1.0", nil, map[string]func(*writer, *inventory.DeployTemplate){
		"created_at": dateOf(func(x *inventory.DeployTemplate) time.Time { return x.CreatedAt }),
		"extra":      objectOf(func(x *inventory.DeployTemplate) map[string]any { return x.Extra }),
		"name":       func(w *writer, x *inventory.DeployTemplate) { w.string(x.Name) },
		"steps":      func(w *writer, x *inventory.DeployTemplate) { w.steps(x.Steps, "priority") },
		"updated_at": dateOf(func(x *inventory.DeployTemplate) time.Time { return x.UpdatedAt }),
		"uuid":       func(w *writer, x *inventory.DeployTemplate) { w.string(x.UUID) },
	})
	runbookCRUD = about("RunbookCRUDPayload", "1.1", nil, map[string]func(*writer, *inventory.Runbook){
		"created_at":      dateOf(func(x *inventory.Runbook) time.Time { return x.CreatedAt }),
		"description":     textOf(func(x *inventory.Runbook) string { return x.Description }),
		"disable_ramdisk": func(w *writer, x *inventory.Runbook) { w.bool(x.DisableRamdisk) },
		"extra":           objectOf(func(x *inventory.Runbook) map[string]any { return x.Extra }),
		"name":            func(w *writer, x *inventory.Runbook) { w.string(x.Name) },
		"owner":           textOf(func(x *inventory.Runbook) string { return x.PlacedOwner }),
		"public":          func(w *writer, x *inventory.Runbook) { w.bool(x.Public) },
		"steps":           func(w *writer, x *inventory.Runbook) { w.steps(x.Steps, "order") },
		"traits":          func(w *writer, x *inventory.Runbook) { w.strings(x.Traits) },
		"updated_at":      dateOf(func(x *inventory.Runbook) time.Time { return x.UpdatedAt }),
		"uuid":            func(w *writer, x *inventory.Runbook) { w.string(x.UUID) },
	})
	inspectionRuleCRUD = about("InspectionRuleCRUDPayload", "1.0", nil, map[string]func(*writer, *inventory.InspectionRule){
		"actions":     func(w *writer, x *inventory.InspectionRule) { w.operations(x, "actions") },
		"conditions":  func(w *writer, x *inventory.InspectionRule) { w.operations(x, "conditions") },
		"created_at":  dateOf(func(x *inventory.InspectionRule) time.Time { return x.CreatedAt }),
		"description": textOf(func(x *inventory.InspectionRule) string { return x.Description }),
		"phase":       textOf(func(x *inventory.InspectionRule) string { return x.Phase }),
		"priority":    func(w *writer, x *inventory.InspectionRule) { w.int(x.Priority) },
		"scope":       func(w *writer, _ *inventory.InspectionRule) { w.text("") }, // which the API does not know
		"sensitive":   func(w *writer, x *inventory.InspectionRule) { w.bool(x.Sensitive) },
		"updated_at":  dateOf(func(x *inventory.InspectionRule) time.Time { return x.UpdatedAt }),
		"uuid":        func(w *writer, x *inventory.InspectionRule) { w.string(x.UUID) },
	})
	allocationCRUD = about("AllocationCRUDPayload", "1.1", func(x *inventory.Allocation) string { return x.NodeUUID }, map[string]func(*writer, *inventory.Allocation){
		"candidate_nodes": func(w *writer, x *inventory.Allocation) { w.strings(x.CandidateNodes) },
		"created_at":      dateOf(func(x *inventory.Allocation) time.Time { return x.CreatedAt }),
		"extra":           objectOf(func(x *inventory.Allocation) map[string]any { return x.Extra }),
		"last_error":      textOf(func(x *inventory.Allocation) string { return x.LastError }),
		"name":            textOf(func(x *inventory.Allocation) string { return x.Name }),
		"node_uuid":       textOf(func(x *inventory.Allocation) string { return x.NodeUUID }),
		"owner":           textOf(func(x *inventory.Allocation) string { return x.PlacedOwner }),
		"resource_class":  textOf(func(x *inventory.Allocation) string { return x.ResourceClass }),
		"state":           textOf(func(x *inventory.Allocation) string { return x.State }),
		"traits":          func(w *writer, x *inventory.Allocation) { w.strings(x.Traits) },
		"updated_at":      dateOf(func(x *inventory.Allocation) time.Time { return x.UpdatedAt }),
		"uuid":            func(w *writer, x *inventory.Allocation) { w.string(x.UUID) },
	})
)

// about is a payload that shows a T; owner is the UUID of the node that one belongs to, nil = to none.
func about[T any](name, version string, owner func(*T) string, fields map[string]func(*writer, *T)) *payload {
	var list []field
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		put := fields[key]
		list = append(list, field{key, func(w *writer) { put(w, w.n.Other.(*T)) }})
	}
	p := sealed(name, version, list)
	p.shows = fmt.Sprintf("%T", (*T)(nil))
	p.of = func(object any) (string, bool) {
		x, ok := object.(*T)
		if !ok || x == nil || owner == nil {
			return "", ok && x != nil
		}
		return owner(x), true
	}
	return p
}

func textOf[T any](get func(*T) string) func(*writer, *T) { // "" is null
	return func(w *writer, x *T) { w.text(get(x)) }
}

func dateOf[T any](get func(*T) time.Time) func(*writer, *T) {
	return func(w *writer, x *T) { w.date(get(x)) }
}

func objectOf[T any](get func(*T) map[string]any) func(*writer, *T) {
	return func(w *writer, x *T) { w.object(get(x), false) }
}

// operations writes those of an inspection rule without the secrets among their arguments, and none of a sensitive one.
func (w *writer) operations(x *inventory.InspectionRule, name string) {
	w.raw("[")
	if !x.Sensitive {
		for i, op := range x.Operations(name) {
			if i > 0 {
				w.raw(",")
			}
			m, _ := op.(map[string]any)
			w.object(m, true)
		}
	}
	w.raw("]")
}

// steps writes steps without the secrets among their arguments.
func (w *writer) steps(list []node.StepSpec, rank string) {
	w.raw("[")
	for i, s := range list {
		if i > 0 {
			w.raw(",")
		}
		w.object(map[string]any{"interface": s.Interface, "step": s.Step, "args": s.ShownArgs(), rank: float64(s.Priority)}, true)
	}
	w.raw("]")
}
