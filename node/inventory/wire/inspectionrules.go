// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"time"

	"ferrite/node/inventory"
)

type rule = inventory.InspectionRule

// InspectionRules is the table of an inspection rule's fields (spec api-endpoints.md, inspection_rules).
var InspectionRules = newTable("inspection_rule", []string{"actions"},
	computedUUID("uuid", func(x *rule) *string { return &x.UUID }).creatable().short(),
	moment("created_at", func(x *rule) *time.Time { return &x.CreatedAt }),
	moment("updated_at", func(x *rule) *time.Time { return &x.UpdatedAt }),
	text("description", 255, func(x *rule) *string { return &x.Description }).editable().short(),
	text("phase", 16, func(x *rule) *string { return &x.Phase }).editable().short(),
	integer("priority", func(x *rule) *int { return &x.Priority }).editable().short(),
	boolean("sensitive", false, func(x *rule) *bool { return &x.Sensitive }).editable(),
	operations("conditions"),
	operations("actions"),
	links("links", "inspection_rules", "", func(x *rule) string { return x.UUID }).short(),
)

// operations are shown as submitted, and not at all if the rule is sensitive.
func operations(name string) Field[rule] {
	return Field[rule]{
		Name: name, Type: "array of object or null", Create: true, Patch: true,
		Append: func(b []byte, _ *View, x *rule) []byte {
			if x.Sensitive {
				return append(b, "null"...)
			}
			list := x.Operations(name)
			if list == nil {
				list = []any{}
			}
			return AppendValue(b, list)
		},
		Inner: func(x *rule) any { return x.Operations(name) },
		Set: func(x *rule, val any) error {
			list, ok := val.([]any)
			if val != nil && !ok {
				return fmt.Errorf("%s: found %s, wanted type 'array'", name, kindOf(val))
			}
			// Here and not in the rule's Settle, so that a stored rule which fails the check can still be changed in other fields.
			if err := checkOperations(name, list, x.Sensitive); err != nil {
				return err
			}
			x.SetOperations(name, list)
			return nil
		},
	}
}
