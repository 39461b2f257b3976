// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/node/protection"
	"ferrite/persistence"
)

// ProvisionArgs are the arguments of PUT states/provision besides its target.
var ProvisionArgs = []string{
	"configdrive", "clean_steps", "deploy_steps", "rescue_password", "disable_ramdisk", "service_steps", "runbook",
}

// ProvisionRequest is Ironic's request for a provision state.
type ProvisionRequest struct {
	Target  string
	Args    map[string]any
	Returns bool // see JobSpec.ReturnsFreeNodes
}

// SetProvision checks in the order of spec fsm.json request_check_order; package node checks the FSM. If an argument is wrong and the FSM
// would refuse too, the refusal is left to the FSM: both are 400.
func (c Caller) SetProvision(ctx context.Context, n *node.Node, q ProvisionRequest) error {
	since, known := node.VerbSince(q.Target, "")
	if known && since > c.Meta.Minor {
		return param.TooNew("target "+q.Target, since)
	}
	if n.Maintenance && node.ArgumentsOf(q.Target) == node.FlowDeploy {
		return c.refuseInMaintenance(n, q.Target)
	}
	if !known {
		return invalid("The requested action \"%s\" could not be understood.", q.Target)
	}
	m, err := wire.Provision(q.Target, q.Args, c.Meta.Minor, c.RunbookFor(n))
	if err != nil {
		return err
	}
	m.Project = c.Who.Project
	m.Returns = q.Returns
	if err := c.AuthorizeSteps(n, m, q.Args["runbook"]); err != nil {
		return err
	}
	if err := c.GuardProvisionURLs(n, m, q.Args["runbook"] != nil); err != nil {
		return err
	}
	if since, _ := node.VerbSince(q.Target, n.ProvisionState); since > c.Meta.Minor {
		return param.TooNew("target "+q.Target+" in state "+string(n.ProvisionState), since)
	}
	if err := c.authorizeChildSteps(n, m); err != nil {
		return err
	}
	m.FailFlow = c.failsFlows()
	return c.Provision(ctx, n, m)
}

// refuseInMaintenance is Ironic's refusal of a deployment, which comes before its body is read. It goes on with the other obstacles, so
// that nobody has to end the maintenance to learn of them.
func (c Caller) refuseInMaintenance(n *node.Node, target string) error {
	text := fmt.Sprintf("The provisioning operation can't be performed on node %s because it's in maintenance mode.", n.UUID)
	others := slices.DeleteFunc(c.Obstacles(c.Who).Stopping(n, node.DeclaredActs(node.SetProvision{Verb: target})), func(p protection.Protection) bool {
		return p.Kind == gate.Maintenance
	})
	if len(others) > 0 {
		text += " " + protection.Describe(n, others)
	}
	return errcode.Mark(errcode.Maintenance, invalid("%s", text))
}

// AuthorizeSteps checks the steps of a provision request. runbook is the argument that has led to them; nil = the caller wrote them.
func (c Caller) AuthorizeSteps(n *node.Node, m node.SetProvision, runbook any) error {
	steps := slices.Concat(m.CleanSteps, m.DeploySteps, m.ServiceSteps)
	own := steps
	if runbook != nil { // RunbookFor has checked the others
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
		if check.applies && !rule.Allows(c.Who, TargetOf(n)) {
			return DeniedOn(rule, c.Who, TargetOf(n))
		}
	}
	return c.RequireSteps(own, TargetOf(n))
}

// RequireSteps applies the rules that policy files have for single steps.
func (c Caller) RequireSteps(steps []node.StepSpec, t policy.Target) error {
	for _, step := range steps {
		rule := c.Who.StepRule(step.Interface, step.Step)
		if rule != nil && !rule.Allows(c.Who, t) {
			return DeniedOn(rule, c.Who, t)
		}
	}
	return nil
}

// authorizeChildSteps requires the right to provision each child that a request's steps run on: a tenant's machine may hold a DPU of the operator.
func (c Caller) authorizeChildSteps(parent *node.Node, m node.SetProvision) (err error) {
	steps := slices.DeleteFunc(slices.Concat(m.DeploySteps, m.CleanSteps, m.ServiceSteps), func(st node.StepSpec) bool { return !st.OnChildren })
	if len(steps) == 0 {
		return nil
	}
	c.Store.Nodes(nil, func(n *node.Node) bool {
		reaches := func(st node.StepSpec) bool { return len(st.Children) == 0 || slices.Contains(st.Children, n.UUID) }
		if n.ParentNode == parent.UUID && slices.ContainsFunc(steps, reaches) {
			err = c.Require(policy.Must("node:set_provision_state"), TargetOf(n))
		}
		return err == nil
	})
	return err
}

// RunbookFor finds a runbook that may run on a node.
func (c Caller) RunbookFor(n *node.Node) func(ident string) (*inventory.Runbook, error) {
	return func(ident string) (*inventory.Runbook, error) {
		id := strings.ToLower(ident)
		if !wire.IsUUID(ident) {
			key, _ := c.Store.Holder("runbook/" + ident)
			id = key.ID
		}
		x, found := persistence.One[inventory.Runbook](c.Store, id)
		if !found || !x.Public && !policy.Must("runbook:get").Allows(c.Who, policy.Target{Owner: x.PlacedOwner}) { // A2
			return nil, refuse(node.NotFound, "Runbook %s could not be found.", ident)
		}

		err := c.authorizeRunbook(x, n)
		if err == nil && !x.Fits(n) {
			err = invalid("Runbook %s is not for node %s: wanted a node with one of the traits %s, found %s.",
				x.Name, n.UUID, strings.Join(x.Wants(), ", "), cmp.Or(strings.Join(n.Traits, ", "), "none"))
		}
		return x, err
	}
}

// authorizeRunbook checks the use of a runbook. An operator has approved the steps of one that is public or has no owner.
func (c Caller) authorizeRunbook(x *inventory.Runbook, n *node.Node) error {
	use := policy.Must("runbook:use")
	if x.Public && !use.Overridden(c.Who) {
		return nil
	}

	err := c.Require(use, policy.Target{Owner: x.PlacedOwner})
	if err != nil || x.Public {
		return err
	}
	if x.PlacedOwner != "" {
		err = c.RequireSteps(x.Steps, TargetOf(n))
	}
	return cmp.Or(err, c.GuardStepURLs(x.Steps))
}
