// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"cmp"
	"strings"

	"ferrite/deploy/instance"
	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
	"ferrite/node/protection"
)

// forecast works out what the request of a job would cost each node, from the local replica.
type forecast struct {
	r    *request
	spec inventory.JobSpec
	body string

	rule       *policy.Rule      // of the request to one node
	args       map[string]any    // the body of a power or provision request
	power      node.SetPower     // of a power job
	firmware   firmwareWork      // of a firmware job
	deployment *instance.Request // in that body; nil = there is none
	viewer     *obstacle.Viewer

	maintenance *loss.Maintenance // nil = the job neither sets nor ends one
	imageURLs   map[string]string // of the named images
}

// read parses the body.
func (f *forecast) read() (err error) {
	if f.spec.Verb == inventory.JobProvision || f.spec.Verb == inventory.JobPower {
		if f.args, err = wire.DecodeObject([]byte(f.body)); err != nil {
			return err
		}
	}
	f.power.Target = node.PowerState(f.spec.Target)
	if err := param.Bool(f.args, ops.BrokenUpdateArg, &f.power.BreaksUpdate); err != nil {
		return err
	}
	f.deployment, err = deploymentIn(f.spec, f.body)
	if err != nil {
		return err
	}
	f.firmware = f.r.s.firmwareWorkOf(f.spec, f.body)
	single, _ := f.r.s.jobRoute(f.spec, "{node}")
	f.rule = single.rule
	f.viewer = f.r.s.obstacleViewer(f.r.who)
	return nil
}

func (f forecast) plan(targets []inventory.JobTarget) (*loss.Plan, error) {
	if err := cmp.Or(f.r.checkJobCalls(f.spec, targets), f.read()); err != nil {
		return nil, err
	}
	f.maintenance = f.maintenanceOf(targets)
	f.imageURLs = imageURLs(f.r.s.cfg.Store)
	writes := f.findWrites(targets)

	var family loss.Family
	var all loss.Folder
	var lost teardowns
	for i, t := range targets {
		n := f.find(t.UUID)
		if n == nil {
			all.Add(t.Name, t.UUID, false, loss.Refused(nil, "There is no such node."))
			continue
		}
		l, err := f.of(n)
		if err != nil {
			_, why := f.r.statusOf(err)
			l = f.refused(n, why)
		}
		l.Notices = append(l.Notices, f.reservation(n)...)
		f.noteFacts(n, &l)
		l.NoteWrite(n, writes[i])
		counted := f.spec.Loses(n) && !l.Unchanged
		all.Add(n.Name, n.UUID, counted, l)
		family.Selected(n, counted, l)
		family.Stopped(f.children(n, l))
		if l.Lost {
			lost.all++
		}
		if l.Lost && l.ChangesDisks() && !f.spec.CountConfirmed() {
			lost.erased++
		}
	}
	family.AddTo(&all)
	plan := all.Plan()
	plan.Word(f.spec.Target, f.spec.DryRun)
	plan.Warnings = append(plan.Warnings, teardownWarnings(f.r.s.cfg.Teardowns, lost, f.r.who)...)
	if err := f.checkReason(targets); err != nil {
		_, plan.Refusal = f.r.statusOf(err)
	}
	if f.spec.UpdatesFirmware() {
		f.compareModels(targets, plan)
	}
	return plan, nil
}

// find returns a node that the caller may see; nil = there is none.
func (f forecast) find(uuid string) *node.Node {
	if n, ok := f.r.s.cfg.Store.Node(uuid); ok && f.r.sees(n) {
		return n
	}
	return nil
}

// compareModels adds to the plan of a firmware job whether its image goes to one kind of machine.
func (f forecast) compareModels(targets []inventory.JobTarget, plan *loss.Plan) {
	warning, err := f.firmware.CheckModels(targets, f.find)
	if err != nil {
		_, plan.Refusal = f.r.statusOf(err)
	} else if warning != "" {
		plan.Warnings = append(plan.Warnings, warning)
	}
}

// refusal says why a node would refuse the request, in words that nodes can share.
func (f forecast) refusal(n *node.Node) string {
	l, err := f.of(n)
	if err != nil {
		_, l.Refusal = f.r.statusOf(err)
	}
	return strings.ReplaceAll(l.Refusal, n.UUID, "NODE")
}

// of returns the loss of one node, or the refusal of its request.
func (f forecast) of(n *node.Node) (loss.Loss, error) {
	if err := f.r.require(f.rule, targetOf(n)); err != nil {
		return loss.Loss{}, err
	}
	switch {
	case f.maintenance != nil:
		return f.ofMaintenance(n)
	case f.spec.Verb == inventory.JobPower:
		return f.ofCommand(n, f.power), nil
	case f.spec.Verb == inventory.JobDelete && n.InUse() && !n.Protected && !f.spec.Loses(n): // its state keeps the node
		return loss.Of(n, gate.Reads), nil
	case f.spec.Verb == inventory.JobDelete:
		return f.ofCommand(n, node.DeleteNode{}), nil
	case f.spec.Verb != inventory.JobProvision:
		return loss.Of(n, gate.Reads), nil
	case f.spec.UpdatesFirmware():
		return f.ofUpdate(n)
	case f.deployment != nil:
		return f.ofDeployment(n)
	default:
		return f.ofProvision(n, f.spec.Target, f.args)
	}
}

// ofCommand returns the loss of a request that has no plan.
func (f forecast) ofCommand(n *node.Node, m node.Msg) loss.Loss {
	acts := protection.RequestActs(n, m, nil)
	return f.gated(n, acts, func() loss.Loss { return f.machine(n).Warn(loss.Of(n, acts), acts, nil) })
}

// ofUpdate takes the update of an active node as confirmed: the plan is what its user confirms.
func (f forecast) ofUpdate(n *node.Node) (loss.Loss, error) {
	if f.firmware.Installed(n) {
		return loss.Loss{InUse: n.InUse(), Unchanged: true}, nil
	}
	body, err := f.firmware.Request(f.r.s.cfg.Hardware.Drivers(), n, inventory.JobTarget{ActiveSince: &n.ProvisionUpdatedAt})
	if err != nil {
		return loss.Loss{}, err
	}
	args, err := wire.DecodeObject(body)
	if err != nil {
		return loss.Loss{}, err
	}
	target, _ := args["target"].(string)
	return f.ofProvision(n, target, args)
}

func (f forecast) ofProvision(n *node.Node, target string, args map[string]any) (loss.Loss, error) {
	// No loss depends on the config drive, which would be unpacked for each node.
	m, err := wire.Provision(target, node.Without(args, "configdrive"), wire.MaxMinor, f.r.caller().RunbookFor(n))
	if err != nil {
		return loss.Loss{}, err
	}
	if err := f.r.caller().AuthorizeSteps(n, m, args["runbook"]); err != nil {
		return loss.Loss{}, err
	}
	m.Returns = f.spec.ReturnsFreeNodes()
	return f.ofMessage(n, m)
}

// ofMessage returns the loss of an authorized provision request.
func (f forecast) ofMessage(n *node.Node, m node.SetProvision) (loss.Loss, error) {
	if why := n.StateRefuses(m); why != "" {
		return f.refused(n, why), nil
	}
	plan := f.r.s.cfg.Hardware.Plan(n, m)
	acts := protection.RequestActs(n, m, &plan)
	machine := f.machine(n)
	l := f.gated(n, acts, func() loss.Loss { return loss.OfPlan(n, plan, acts, machine).WithStepsOf(&plan) })
	if warning, _ := f.r.s.site.CheckChecksum(n, m); warning != "" {
		l.Notices = append(l.Notices, loss.Notice{Kind: otherChecksum, Text: warning})
	}
	return l, nil
}
