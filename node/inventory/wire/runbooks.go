// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"time"

	"ferrite/node"
	"ferrite/node/inventory"
)

type book = inventory.Runbook

// Runbooks is the table of a runbook's fields (spec api-endpoints.md, runbooks).
var Runbooks = newTable("runbook", []string{"name", "steps"},
	computedUUID("uuid", func(x *book) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *book) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *book) *time.Time { return &x.UpdatedAt }),
	plain("name", 255, func(x *book) *string { return &x.Name }).editable().short(),
	boolean("disable_ramdisk", false, func(x *book) *bool { return &x.DisableRamdisk }).editable(),
	object("extra", false, func(x *book) *map[string]any { return &x.Extra }).editable(),
	text("owner", 255, func(x *book) *string { return &x.PlacedOwner }).editable(),
	boolean("public", false, func(x *book) *bool { return &x.Public }).editable(),
	links("links", "runbooks", "", func(x *book) string { return x.UUID }).short(),
	stepList("steps", byOrder, func(x *book) *[]node.StepSpec { return &x.Steps }).editable(),
	text("description", 255, func(x *book) *string { return &x.Description }).since(112).editable(),
	computed("traits", "array of string", func(b []byte, _ *View, x *book) []byte { return AppendStrings(b, x.Traits) }).since(112),
)
