// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"slices"

	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// redactedFields are the fields of a node that have a rule of their own, with the JSON that Ironic shows in their place.
var redactedFields = map[string]struct {
	rule *policy.Rule
	text string
}{
	"driver_info":            {policy.Must("node:get:driver_info"), `{"content":"** Redacted - requires baremetal:node:get:driver_info permission. **"}`},
	"driver_internal_info":   {policy.Must("node:get:driver_internal_info"), `{"content":"** Redacted - Requires baremetal:node:get:driver_internal_info permission. **"}`},
	"last_error":             {policy.Must("node:get:last_error"), `"** Value Redacted - Requires baremetal:node:get:last_error permission. **"`},
	"reservation":            {policy.Must("node:get:reservation"), `"** Redacted - requires baremetal:node:get:reservation permission. **"`},
	wire.SensorHealthSensors: {policy.Must("node:sensors:get"), `null`},
}

var viewTargetProperties = policy.Must("volume:view_target_properties")

// fieldRules are all rules by which redactor hides a value.
var fieldRules = func() []*policy.Rule {
	rules := []*policy.Rule{viewTargetProperties}
	for _, f := range redactedFields {
		rules = append(rules, f.rule)
	}
	return rules
}()

// readsAllFields reports whether nothing is ever redacted for a caller.
func readsAllFields(who policy.Principal) bool {
	return who.Unrestricted() || !slices.ContainsFunc(fieldRules, func(rule *policy.Rule) bool { return !rule.AllowsAll(who) })
}

// redactor returns the wire.View.Redact of any other caller.
func redactor(who policy.Principal, store persistence.Store) func(x any, field string) string {
	return func(x any, field string) string {
		switch x := x.(type) {
		case *node.Node:
			// Null stays null: waiting clients take any last_error for a failure and any reservation for a lock.
			null := field == "last_error" && x.LastError == "" || field == "reservation" && x.Reservation() == ""
			if f, ok := redactedFields[field]; ok && !null && !f.rule.Allows(who, targetOf(x)) {
				return f.text
			}
		case *inventory.VolumeTarget:
			if field == "properties" && !viewTargetProperties.Allows(who, nodeTarget(store, x.NodeUUID)) {
				return `{"redacted_contents":"** Value redacted: Requires permission baremetal:volume:view_target_properties access. Permission denied. **"}`
			}
		}
		return ""
	}
}

// orderAsShown sorts redacted values last and as equal, so that the order of a list does not reveal them.
func orderAsShown[T any](compare func(a, b *T) int, redact func(x any, field string) string, field string) func(a, b *T) int {
	return func(a, b *T) int {
		if x, y := redact(a, field), redact(b, field); x != "" || y != "" {
			return cmp.Compare(x, y)
		}
		return compare(a, b)
	}
}
