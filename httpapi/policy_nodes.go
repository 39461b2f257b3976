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

// admitNode makes the caller's project the owner of a node that it enrolls, and refuses the values that a patch would be refused.
func (r *request) admitNode(n *node.Node) error {
	if r.who.System {
		return nil
	}
	n.PlacedOwner = cmp.Or(n.PlacedOwner, r.who.Project)
	if n.PlacedOwner != r.who.Project {
		return invalid("Cannot create a node with owner %s: wanted the token's project, %s, or no owner.", n.PlacedOwner, r.who.Project)
	}
	for _, field := range []struct {
		set  bool
		rule *policy.Rule
	}{
		{n.ParentNode != "", policy.ForNodeField("parent_node")}, // a child switches its parent on
		{n.ChassisUUID != "", policy.ForNodeField("chassis_uuid")},
		{n.Shard != "", policy.ForNodeField("shard")},
		{n.DisablePowerOff, policy.ForNodeField("disable_power_off")},
		{n.AutomatedClean != nil && !*n.AutomatedClean, disableCleaning},
	} {
		if err := r.require(field.rule, targetOf(n)); field.set && err != nil {
			return err
		}
	}
	if n.ConductorGroup != "" && !r.mayAddress() { // otherwise it is allowed: a site may have no conductor outside a group
		return addressRefused("conductor_group")
	}
	return cmp.Or(r.guardBMCAddress(nil, n.DriverInfo), r.guardNodeURLs(nil, n))
}

var disableCleaning = policy.Must("node:disable_cleaning")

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
				rule = disableCleaning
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
func (r *request) authorizePatch(n *node.Node, ops []wire.Op) error {
	who := r.who
	if who.Unrestricted() {
		return nil
	}
	t, rules := targetOf(n), patchRules(ops)
	if r.liftsCleaning(n, ops) {
		rules = append(rules, disableCleaning)
	}
	for _, rule := range rules {
		if !rule.Allows(who, t) {
			return denied(rule, who.Position(t))
		}
		if deployed := policy.Must("node:update_owner_provisioned"); rule.Name == "node:update:owner" && n.ProvisionState == node.Active && !deployed.Allows(who, t) {
			return refuse(node.Conflict, "Cannot update owner of node %q while it is in state %q: wanted %s.", n.UUID, n.ProvisionState, deployed.Needs())
		}
	}
	return nil
}

// liftsCleaning reports whether a patch removes "automated_clean: true" where that counts as disabling it: for a project, and for
// everybody if the settings would then leave the node uncleaned.
func (r *request) liftsCleaning(n *node.Node, ops []wire.Op) bool {
	removes := slices.ContainsFunc(ops, func(op wire.Op) bool {
		return op.Parts[0] == "automated_clean" && (op.Op == "remove" || op.Value == nil)
	})
	if !removes || n.AutomatedClean == nil || !*n.AutomatedClean {
		return false
	}
	cleans := r.s.cfg.AutoCleans
	return !r.who.System || cleans != nil && !cleans(&node.Node{})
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
