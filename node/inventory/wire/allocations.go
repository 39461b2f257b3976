// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"slices"
	"time"

	"ferrite/node/inventory"
)

type allocation = inventory.Allocation

// Allocations is the table of an allocation's fields (spec api-endpoints.md, allocations).
var Allocations = newTable("allocation", nil,
	computedUUID("uuid", func(x *allocation) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *allocation) *time.Time { return &x.CreatedAt }).short(),
	moment("updated_at", func(x *allocation) *time.Time { return &x.UpdatedAt }).short(),
	words("candidate_nodes", func(x *allocation) *[]string { return &x.CandidateNodes }).creatable().short(),
	object("extra", false, func(x *allocation) *map[string]any { return &x.Extra }).editable().short(),
	text("last_error", 0, func(x *allocation) *string { return &x.LastError }).short(),
	text("name", 255, func(x *allocation) *string { return &x.Name }).check(checkLogicalName).editable().short(),
	text("owner", 255, func(x *allocation) *string { return &x.PlacedOwner }).since(60).creatable().short(),
	text("resource_class", 80, func(x *allocation) *string { return &x.ResourceClass }).creatable().short(),
	text("state", 15, func(x *allocation) *string { return &x.State }).short(),
	words("traits", func(x *allocation) *[]string { return &x.Traits }).check(checkTraits).creatable().short(),
	links("links", "allocations", "", func(x *allocation) string { return x.UUID }).short(),
	text("node_uuid", 36, func(x *allocation) *string { return &x.NodeUUID }).short(),
	hidden(text("node", 255, func(x *allocation) *string { return &x.Backfill }).since(58).creatable()),
	hidden(text("selector", 4096, func(x *allocation) *string { return &x.Selector }).creatable()), // an extension
)

func checkTraits(val any) error {
	_, err := ParseTraits(val)
	return err
}

// words is a list of strings.
func words[T any](name string, p func(*T) *[]string) Field[T] {
	return Field[T]{
		Name: name, Type: "array of string",
		Append: func(b []byte, _ *View, x *T) []byte { return AppendStrings(b, *p(x)) },
		Set: func(x *T, val any) error {
			if val == nil {
				*p(x) = nil
				return nil
			}
			list, ok := val.([]any)
			if !ok {
				return fmt.Errorf("%s: wanted a list of strings, found %s", name, kindOf(val))
			}
			out := make([]string, 0, len(list))
			for _, v := range list {
				s, ok := v.(string)
				if !ok {
					return fmt.Errorf("%s: wanted a list of strings, found %s in it", name, kindOf(v))
				}
				if !slices.Contains(out, s) {
					out = append(out, s)
				}
			}
			*p(x) = out
			return nil
		},
	}
}
