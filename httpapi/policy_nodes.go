// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"slices"

	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

// authorizeSteps checks the steps of a provision request. runbook is the argument that has led to them; nil = the caller wrote them.
func (r *request) authorizeSteps(n *node.Node, m node.SetProvision, runbook any) error {
	steps := slices.Concat(m.CleanSteps, m.DeploySteps, m.ServiceSteps)
	own := steps
	if runbook != nil { // runbookFor has checked the others
		own = m.DeploySteps
	}

	for _, check := range []struct {
		applies bool
		rule    string
	}{
		{slices.ContainsFunc(steps, func(s node.StepSpec) bool { return s.Interface == "vendor" }), "node:vendor_passthru"},
		{runbook == nil && len(m.CleanSteps) > 0, "node:set_provision_state:clean_steps"},
		{runbook == nil && len(m.ServiceSteps) > 0, "node:set_provision_state:service_steps"},
	} {
		rule := policy.Must(check.rule)
		if check.applies && !rule.Allows(r.who, targetOf(n)) {
			return ops.DeniedOn(rule, r.who, targetOf(n))
		}
	}
	return r.requireSteps(own, targetOf(n))
}

// requireSteps applies the rules that policy files have for single steps.
func (r *request) requireSteps(steps []node.StepSpec, t policy.Target) error {
	for _, step := range steps {
		rule := r.who.StepRule(step.Interface, step.Step)
		if rule != nil && !rule.Allows(r.who, t) {
			return ops.DeniedOn(rule, r.who, t)
		}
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

// authorizeChildSteps requires the right to provision each child that a request's steps run on: a tenant's machine may hold a DPU of the operator.
func (r *request) authorizeChildSteps(parent *node.Node, m node.SetProvision) (err error) {
	steps := slices.DeleteFunc(slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps), func(st node.StepSpec) bool { return !st.OnChildren })
	if len(steps) == 0 {
		return nil
	}
	r.s.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		reaches := func(st node.StepSpec) bool { return len(st.Children) == 0 || slices.Contains(st.Children, n.UUID) }
		if n.ParentNode == parent.UUID && slices.ContainsFunc(steps, reaches) {
			err = r.require(r.route.rule, targetOf(n))
		}
		return err == nil
	})
	return err
}
