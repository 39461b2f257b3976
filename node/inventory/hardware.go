// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"
	"strconv"
	"time"

	"ferrite/node"
)

// Hardware is the inventory from a node's last successful inspection. The node's owner writes it (S2). It is kept on disk alone.
type Hardware struct {
	UUID       string // of the node
	Inventory  map[string]any
	PluginData map[string]any
	CreatedAt  time.Time
	UpdatedAt  time.Time

	Parts []node.Large // stand for the content where the store has not read it, as in a change; nil after Get

	Rev     node.Rev // filled by the store
	Created node.Rev // filled by the store
}

// Rotates reports whether a drive with this Redfish MediaType has rotating disks.
func Rotates(mediaType string) (rotates, known bool) {
	rotates = mediaType == "HDD" || mediaType == "SMR"
	return rotates, rotates || mediaType == "SSD"
}

// WithAgentTypes returns the inventory with what older versions stored otherwise than the agent reports it: the frequency is a text, and
// a drive that a BMC has listed says whether it rotates. The record stays as it is.
func (h *Hardware) WithAgentTypes() map[string]any {
	all := h.Inventory
	cpu, _ := all["cpu"].(map[string]any)
	if mhz, ok := cpu["frequency"].(float64); ok {
		all = node.With(all, "cpu", node.With(cpu, "frequency", strconv.FormatFloat(mhz, 'f', -1, 64)))
	}
	var drives []any // in the order of the disks
	controllers, _ := all["storage_controllers"].([]any)
	for _, c := range controllers {
		fields, _ := c.(map[string]any)
		more, _ := fields["drives"].([]any)
		drives = append(drives, more...)
	}
	disks, _ := all["disks"].([]any)
	if len(disks) == 0 || len(disks) != len(drives) {
		return all
	}
	disks = slices.Clone(disks)
	for i, d := range drives {
		drive, _ := d.(map[string]any)
		disk, _ := disks[i].(map[string]any)
		medium, _ := drive["media_type"].(string)
		if rotates, known := Rotates(medium); known && disk != nil && disk["rotational"] == nil {
			disks[i] = node.With(disk, "rotational", rotates)
		}
	}
	return node.With(all, "disks", any(disks))
}

// Disks returns the disks of WithAgentTypes. h may be nil.
func (h *Hardware) Disks() []any {
	if h == nil {
		return nil
	}
	disks, _ := h.WithAgentTypes()["disks"].([]any)
	return disks
}

// HardwareRules describe the record to the store; no request changes it.
var HardwareRules = resource(Resource[Hardware]{
	Object: "inventory", Title: "Inventory",
	Head: func(x *Hardware) Head { return Head{&x.UUID, &x.CreatedAt, &x.UpdatedAt, &x.Rev, &x.Created} },
})

// Inspected is the result of an inspection's hooks and rules.
type Inspected struct {
	node.Findings
	Ports    []*Port   // all ports that the node is to have; a new one has no UUID yet
	Hardware *Hardware // nil = nothing to store
}
