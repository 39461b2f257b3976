// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"time"

	"ferrite/node/inventory"
)

type (
	connector = inventory.VolumeConnector
	target    = inventory.VolumeTarget
)

// VolumeConnectors is the table of a volume connector's fields (spec api-endpoints.md, volume).
var VolumeConnectors = newTable("volume connector", []string{"connector_id", "node_uuid", "type"},
	computedUUID("uuid", func(x *connector) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *connector) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *connector) *time.Time { return &x.UpdatedAt }),
	plain("type", 32, func(x *connector) *string { return &x.Type }).editable().short(),
	plain("connector_id", 255, func(x *connector) *string { return &x.ConnectorID }).editable().short(),
	object("extra", false, func(x *connector) *map[string]any { return &x.Extra }).editable(),
	plain("node_uuid", 36, func(x *connector) *string { return &x.NodeUUID }).check(checkUUID("node_uuid")).refers(ToNode, func(x *connector) *string { return &x.NodeUUID }).editable().short(),
	links("links", "volume/connectors", "", func(x *connector) string { return x.UUID }).short(),
)

// VolumeTargets is the table of a volume target's fields.
var VolumeTargets = newTable("volume target", []string{"boot_index", "node_uuid", "volume_id", "volume_type"},
	computedUUID("uuid", func(x *target) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *target) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *target) *time.Time { return &x.UpdatedAt }),
	integer("boot_index", func(x *target) *int { return &x.BootIndex }).editable().short(),
	object("extra", false, func(x *target) *map[string]any { return &x.Extra }).editable(),
	object("properties", true, func(x *target) *map[string]any { return &x.Properties }).editable(),
	plain("volume_id", 255, func(x *target) *string { return &x.VolumeID }).editable().short(),
	plain("volume_type", 64, func(x *target) *string { return &x.VolumeType }).editable().short(),
	plain("node_uuid", 36, func(x *target) *string { return &x.NodeUUID }).check(checkUUID("node_uuid")).refers(ToNode, func(x *target) *string { return &x.NodeUUID }).editable().short(),
	links("links", "volume/targets", "", func(x *target) string { return x.UUID }).short(),
)
