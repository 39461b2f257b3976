// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"strconv"
	"time"

	"ferrite/node"
)

// BIOSSetting is a setting as the API shows it: with its node, for links.
type BIOSSetting struct {
	node.BIOSSetting
	Node string // UUID
}

// BIOSSettings is the table of a BIOS setting's fields (spec api-endpoints.md, bios).
var BIOSSettings = newTable("bios setting", nil,
	moment("created_at", func(x *BIOSSetting) *time.Time { return &x.CreatedAt }).since(40).short(),
	moment("updated_at", func(x *BIOSSetting) *time.Time { return &x.UpdatedAt }).since(40).short(),
	plain("name", 0, func(x *BIOSSetting) *string { return &x.Name }).since(40).short(),
	text("value", 0, func(x *BIOSSetting) *string { return &x.Value }).since(40).short(),
	text("attribute_type", 0, func(x *BIOSSetting) *string { return &x.Type }).since(74),
	computed("allowable_values", "array of string", func(b []byte, _ *View, x *BIOSSetting) []byte { return AppendStrings(b, x.Allowed) }).since(74),
	known("lower_bound", func(x *BIOSSetting) *int { return x.Lower }),
	known("max_length", func(x *BIOSSetting) *int { return x.Longest }),
	known("min_length", func(x *BIOSSetting) *int { return x.Shortest }),
	maybe("read_only", func(x *BIOSSetting) **bool { return &x.ReadOnly }).since(74),
	maybe("reset_required", func(x *BIOSSetting) **bool { return &x.Reset }).since(74),
	maybe("unique", func(x *BIOSSetting) **bool { return &x.Unique }).since(74),
	known("upper_bound", func(x *BIOSSetting) *int { return x.Upper }),
	computed("links", "array[2]", func(b []byte, v *View, x *BIOSSetting) []byte {
		return v.appendLinks(b, "nodes/"+x.Node+"/bios", x.Name, "")
	}).since(40).short(),
)

// known is an optional number that a driver reports.
func known(name string, p func(*BIOSSetting) *int) Field[BIOSSetting] {
	return computed(name, "int or null", func(b []byte, _ *View, x *BIOSSetting) []byte {
		if n := p(x); n != nil {
			return strconv.AppendInt(b, int64(*n), 10)
		}
		return append(b, "null"...)
	}).since(74)
}
