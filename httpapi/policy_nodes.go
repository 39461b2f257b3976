// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"slices"

	"ferrite/httpapi/policy"
	"ferrite/inventory"
	"ferrite/inventory/wire"
	"ferrite/node"
)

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

// authorizeChildSteps requires the right to provision each child that a request's steps run on: a tenant's machine may hold a DPU of the operator.
func (r *request) authorizeChildSteps(parent *node.Node, m node.SetProvision) (err error) {
	steps := slices.DeleteFunc(slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps), func(st node.StepSpec) bool { return !st.OnChildren })
	if len(steps) == 0 {
		return nil
	}
	r.s.cfg.Reader.Nodes(nil, func(n *node.Node) bool {
		reaches := func(st node.StepSpec) bool { return len(st.Children) == 0 || slices.Contains(st.Children, n.UUID) }
		if n.ParentNode == parent.UUID && slices.ContainsFunc(steps, reaches) {
			err = r.require(r.route.rule, targetOf(n))
		}
		return err == nil
	})
	return err
}
