// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"time"

	"ferrite/node/inventory"
)

type portgroup = inventory.Portgroup

// Portgroups is the table of a port group's fields (spec api-endpoints.md, portgroups).
var Portgroups = newTable("portgroup", []string{"node_uuid"},
	computedUUID("uuid", func(x *portgroup) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *portgroup) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *portgroup) *time.Time { return &x.UpdatedAt }),
	text("address", 0, func(x *portgroup) *string { return &x.Address }).check(checkMAC).editable().short(),
	object("extra", false, func(x *portgroup) *map[string]any { return &x.Extra }).editable(),
	object("internal_info", true, func(x *portgroup) *map[string]any { return &x.InternalInfo }),
	text("mode", 255, func(x *portgroup) *string { return &x.Mode }).settableSince(26).editable(),
	text("name", 255, func(x *portgroup) *string { return &x.Name }).check(checkLogicalName).editable().short(),
	object("properties", false, func(x *portgroup) *map[string]any { return &x.Properties }).settableSince(26).editable(),
	boolean("standalone_ports_supported", true, func(x *portgroup) *bool { return &x.StandalonePorts }).editable(),
	reference(ToNode, "node_uuid", 36, func(x *portgroup) *string { return &x.NodeUUID }).check(checkUUID("node_uuid")).editable(),
	text("physical_network", 64, func(x *portgroup) *string { return &x.PhysicalNetwork }).since(102).editable(),
	text("category", 80, func(x *portgroup) *string { return &x.Category }).since(103).editable(),
	boolean("dynamic_portgroup", false, func(x *portgroup) *bool { return &x.Dynamic }).since(111),
	links("links", "portgroups", "", func(x *portgroup) string { return x.UUID }).short(),
	links("ports", "portgroups", "/ports", func(x *portgroup) string { return x.UUID }).since(24),
)

func checkMAC(val any) error {
	s, ok := val.(string)
	if !ok {
		return fmt.Errorf("address: Expected a MAC address but received %s", misread(val, "a MAC address"))
	}
	_, err := inventory.NormalizeMAC(s)
	return err
}

func checkLogicalName(val any) error {
	if s, ok := val.(string); ok && s != "" && (!IsName(s) || IsUUID(s)) {
		return fmt.Errorf("name: wanted A-Z a-z 0-9 - . _ ~ and no UUID, found '%s'", s)
	}
	return nil
}

// settableSince gates only setting the field as a whole. Ironic shows it to older requests and lets them patch paths inside it,
// and its own tests rely on both.
func (f Field[T]) settableSince(minor int) Field[T] { f.setSince = minor; return f }

// CheckPortgroupPatch refuses to remove a port group's mode.
func CheckPortgroupPatch(ops []Op) error {
	for _, op := range ops {
		if op.Path == "/mode" && op.clears() {
			return op.failed("'mode' is a mandatory attribute and can not be removed")
		}
	}
	return nil
}
