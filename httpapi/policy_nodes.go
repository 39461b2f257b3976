// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"slices"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
	"ferrite/node"
	"ferrite/policy"
)

// admitNode makes the caller's project the owner of a node that it enrolls.
func (r *request) admitNode(n *node.Node) error {
	if r.who.System {
		return nil
	}
	n.PlacedOwner = cmp.Or(n.PlacedOwner, r.who.Project)
	if n.PlacedOwner != r.who.Project {
		return invalid("Cannot create a node with owner %s: wanted the token's project, %s, or no owner.", n.PlacedOwner, r.who.Project)
	}
	if n.ParentNode != "" { // a child switches its parent on
		return r.require(policy.ForNodeField("parent_node"), targetOf(n))
	}
	return nil
}

// patchRules returns the rules that guard a patch of any node.
func patchRules(ops []wire.Op) []*policy.Rule {
	if len(ops) == 0 {
		return []*policy.Rule{policy.Must("node:update")}
	}
	var rules []*policy.Rule
	for _, op := range ops {
		rule := policy.ForNodeField(op.Parts[0])
		if op.Parts[0] == "automated_clean" && op.Value != nil {
			if on, _ := wire.ParseBool("automated_clean", op.Value); !on {
				rule = policy.Must("node:disable_cleaning")
			}
		}
		if !slices.Contains(rules, rule) {
			rules = append(rules, rule)
		}
	}
	return rules
}

// authorizePatch checks a patch field by field. It runs before the patch is applied, whose errors reveal the keys of redacted
// fields.
func authorizePatch(who policy.Principal, n *node.Node, ops []wire.Op) error {
	if who.Unrestricted() {
		return nil
	}
	t := targetOf(n)
	for _, rule := range patchRules(ops) {
		if !rule.Allows(who, t) {
			return denied(rule, who.Position(t))
		}
		if deployed := policy.Must("node:update_owner_provisioned"); rule.Name == "node:update:owner" && n.ProvisionState == node.Active && !deployed.Allows(who, t) {
			return refuse(node.Conflict, "Cannot update owner of node %q while it is in state %q: wanted %s.", n.UUID, n.ProvisionState, deployed.Needs())
		}
	}
	return nil
}

// authorizeSteps keeps callers from running a vendor method as a step that they may not call directly.
func authorizeSteps(who policy.Principal, n *node.Node, steps []node.StepSpec) error {
	rule, t := policy.Must("node:vendor_passthru"), targetOf(n)
	if !rule.Allows(who, t) && slices.ContainsFunc(steps, func(s node.StepSpec) bool { return s.Interface == "vendor" }) {
		return denied(rule, who.Position(t))
	}
	return nil
}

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

// redactor returns the wire.View.Redact of a project-scoped caller.
func redactor(who policy.Principal, store Reader) func(x any, field string) string {
	return func(x any, field string) string {
		switch x := x.(type) {
		case *node.Node:
			// Null stays null: waiting clients take any last_error for a failure and any reservation for a lock.
			null := field == "last_error" && x.LastError == "" || field == "reservation" && x.Reservation() == ""
			if f, ok := redactedFields[field]; ok && !null && !f.rule.Allows(who, targetOf(x)) {
				return f.text
			}
		case *inventory.VolumeTarget:
			if field == "properties" && !policy.Must("volume:view_target_properties").Allows(who, nodeTarget(store, x.NodeUUID)) {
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
