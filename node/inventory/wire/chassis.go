// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"time"

	"ferrite/node/inventory"
)

type chassis = inventory.Chassis

// Chassis is the table of a chassis' fields (spec api-endpoints.md, chassis).
var Chassis = newTable("chassis", nil,
	computedUUID("uuid", func(x *chassis) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *chassis) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *chassis) *time.Time { return &x.UpdatedAt }),
	text("description", 255, func(x *chassis) *string { return &x.Description }).editable().short(),
	object("extra", false, func(x *chassis) *map[string]any { return &x.Extra }).editable(),
	links("links", "chassis", "", func(x *chassis) string { return x.UUID }).short(),
	nested(links("nodes", "chassis", "/nodes", func(x *chassis) string { return x.UUID })),
)

// nested wraps a pair of links in a list. Ironic does that for the nodes of a chassis, and clients expect it.
func nested[T any](f Field[T]) Field[T] {
	pair := f.Append
	f.Type = "array[1] of array[2]"
	f.Append = func(b []byte, v *View, x *T) []byte { return append(pair(append(b, '['), v, x), ']') }
	return f
}
