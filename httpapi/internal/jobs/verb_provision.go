// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/node/protection"
)

func provisionBody(target string, args map[string]any, _ any) (any, error) {
	if _, known := node.VerbSince(target, ""); !known {
		return nil, invalid("Invalid target: wanted one of %s, found %.80q", prose.OneOf(node.Verbs()), target)
	}
	if args[DeploymentArg] != nil {
		return deploymentBody(target, args)
	}
	err := param.Only(args, ops.ProvisionArgs...)
	if err == nil && args["runbook"] == nil { // whether a runbook fits depends on the node
		_, err = wire.Provision(target, args, wire.MaxMinor, nil)
	}
	return node.With(args, "target", target), err
}

func sendProvision(r nodeRequest, n *node.Node) error {
	deployment, err := deploymentIn(r.spec, r.body)
	if err != nil {
		return err
	}
	if deployment != nil {
		return r.install(n, *deployment)
	}

	target, args, err := r.targeted(ops.ProvisionArgs)
	if err != nil {
		return err
	}
	return r.c.SetProvision(r.ctx, n, ops.ProvisionRequest{Target: target, Args: args, Returns: r.spec.ReturnsFreeNodes()})
}

func (w work) ofProvisionJob(n *node.Node) (loss.Loss, error) {
	switch {
	case w.spec.UpdatesFirmware():
		return w.ofUpdate(n)
	case w.deployment != nil:
		return w.ofDeployment(n)
	default:
		return w.ofProvision(n, w.spec.Target, w.args)
	}
}

func (w work) ofProvision(n *node.Node, target string, args map[string]any) (loss.Loss, error) {
	// No loss depends on the config drive, which would be unpacked for each node.
	m, err := wire.Provision(target, node.Without(args, "configdrive"), wire.MaxMinor, w.c.RunbookFor(n))
	if err != nil {
		return loss.Loss{}, err
	}
	if err := w.c.AuthorizeSteps(n, m, args["runbook"]); err != nil {
		return loss.Loss{}, err
	}
	m.Returns = w.spec.ReturnsFreeNodes()
	return w.ofMessage(n, m)
}

// ofMessage returns the loss of an authorized provision request.
func (w work) ofMessage(n *node.Node, m node.SetProvision) (loss.Loss, error) {
	if why := n.StateRefuses(m); why != "" {
		return w.refused(n, why), nil
	}
	plan := w.c.Hardware.Plan(n, m)
	acts := protection.RequestActs(n, m, &plan)
	machine := w.machine(n)
	l := w.gated(n, acts, func() loss.Loss { return loss.OfPlan(n, plan, acts, machine).WithStepsOf(&plan) })
	if warning, _ := w.c.CheckChecksum(n, m); warning != "" {
		l.Notices = append(l.Notices, loss.Notice{Kind: otherChecksum, Text: warning})
	}
	return l, nil
}
