// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package jobs

import (
	"cmp"
	"context"
	"strings"
	"time"

	"ferrite/httpapi/internal/loss"
	"ferrite/httpapi/internal/ops"
	"ferrite/httpapi/internal/ops/baselinejob"
	"ferrite/httpapi/internal/param"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/baseline"
	"ferrite/node/inventory/hardware"
	"ferrite/node/inventory/wire"
)

func firmwareBody(_ string, args map[string]any, _ any) (any, error) {
	if err := param.Only(args, hardware.UpdateArgs...); err != nil {
		return nil, err
	}
	if err := hardware.Update(args).Check(); err != nil {
		return nil, invalid("Invalid firmware update: %s.", err)
	}
	return map[string]any(hardware.Update(args).Stored()), nil
}

// baselineBody names the baseline. baselinejob adds its content.
func baselineBody(name string, args map[string]any, _ any) (any, error) {
	if err := baseline.CheckName(name); err != nil {
		return nil, invalid("Invalid target: %s.", err)
	}
	if _, isText := args["digest"].(string); !isText && args["digest"] != nil {
		return nil, invalid("Invalid digest: wanted a string, found %s", wire.Shown(args["digest"]))
	}
	var withoutRamdisk, mixed bool
	err := cmp.Or(param.Only(args, "digest", "disable_ramdisk", "allow_mixed_models"), param.Bool(args, "disable_ramdisk", &withoutRamdisk), param.Bool(args, "allow_mixed_models", &mixed))
	return map[string]any{"baseline": name, "digest": args["digest"], "disable_ramdisk": withoutRamdisk, "allow_mixed_models": mixed}, err
}

// firmwareWork is what a firmware job does: one update, or what a baseline asks for. hardware.Update documents the methods.
type firmwareWork interface {
	Installed(n *node.Node) bool
	Request(drivers node.Drivers, n *node.Node, target inventory.JobTarget) ([]byte, error)
	Admit(drivers node.Drivers, targets []inventory.JobTarget, confirmed bool, find func(uuid string) *node.Node) error
	CheckModels(targets []inventory.JobTarget, find func(uuid string) *node.Node) (warning string, _ error)
}

// firmwareWork reads the body of a job. The work of any other job than a firmware job is installed nowhere.
func (w work) firmwareWork() firmwareWork {
	if job := baselinejob.Open(w.s.Baselines, w.spec, w.body); job != nil {
		return job
	}
	return hardware.UpdateOf(w.spec, w.body)
}

// applyBaseline turns a new job that names a baseline into the work for its nodes. Any other stays as it is.
func (w *work) applyBaseline(targets []inventory.JobTarget) (_ []inventory.JobTarget, err error) {
	creator := baselinejob.Creator{Source: w.s.Baselines, Who: w.c.Who, Find: w.c.Store.Node, Await: w.c.AwaitDrift}
	w.body, targets, err = creator.Prepare(&w.spec, w.body, targets)
	return targets, err
}

// MixedModelsOption belongs to a retry and its plan. A new job has it among its args.
const MixedModelsOption = "allow_mixed_models"

// retryBody applies that option to the request of a stored job; nil = it is not given.
func retryBody(spec inventory.JobSpec, body string, option any) (string, error) {
	if option == nil {
		return hardware.RetryBody(spec, body, false), nil
	} else if !spec.UpdatesFirmware() {
		return "", invalid("Only a firmware job takes %s.", MixedModelsOption)
	}
	allowed, err := wire.ParseBool(MixedModelsOption, option)
	return hardware.RetryBody(spec, body, allowed), err
}

// admitUpdate applies confirm_active to the targets of a firmware job. A dry run goes on to report the refusals by node.
func (w work) admitUpdate(targets []inventory.JobTarget, args map[string]any) error {
	var confirmed bool
	switch err := param.Bool(args, "confirm_active", &confirmed); {
	case err != nil:
		return err
	case !w.spec.UpdatesFirmware() && args["confirm_active"] != nil:
		return invalid("Only a firmware job takes confirm_active.")
	case !w.spec.UpdatesFirmware():
		return nil
	case !w.spec.Wait:
		return invalid("A firmware job must wait for each node, or it could not stop after a failure. Remove the option wait.")
	}
	update := w.firmwareWork()
	ofNodes := update.Admit(w.c.Hardware.Drivers(), targets, confirmed, w.find)
	ofChildren := hardware.AdmitChildren(targets, confirmed, w.stoppedInUse)
	if err := cmp.Or(ofNodes, ofChildren); err != nil && !w.spec.DryRun {
		return err
	}
	_, err := update.CheckModels(targets, w.find)
	return err
}

// compareModels adds to the plan of a firmware job whether its image goes to one kind of machine.
func (w work) compareModels(targets []inventory.JobTarget, plan *loss.Plan) {
	warning, err := w.firmware.CheckModels(targets, w.find)
	if err != nil {
		_, plan.Refusal = w.c.StatusOf(err, 0)
	} else if warning != "" {
		plan.Warnings = append(plan.Warnings, warning)
	}
}

// ofUpdate takes the update of an active node as confirmed: the plan is what its user confirms.
func (w work) ofUpdate(n *node.Node) (loss.Loss, error) {
	if w.firmware.Installed(n) {
		return loss.Loss{InUse: n.InUse(), Unchanged: true}, nil
	}
	body, err := w.firmware.Request(w.c.Hardware.Drivers(), n, inventory.JobTarget{ActiveSince: &n.ProvisionUpdatedAt})
	if err != nil {
		return loss.Loss{}, err
	}
	args, err := wire.DecodeObject(body)
	if err != nil {
		return loss.Loss{}, err
	}
	target, _ := args["target"].(string)
	return w.ofProvision(n, target, args)
}

// anyImage is the body of a firmware job whose plan stands for that of any other. A plan asks no server.
const anyImage = `{"component": "bios", "url": "http://image.invalid/firmware"}`

// UpdateRefusals returns a function that says why a node would refuse any firmware update; "" = it would not, or the caller may not know.
func (s *Service) UpdateRefusals(c ops.Caller) (func(*node.Node) string, error) {
	w := s.work(context.Background(), c, inventory.JobSpec{Verb: inventory.JobProvision, Target: inventory.JobFirmware}, anyImage)
	now, err := time.Now(), w.read()
	return func(n *node.Node) string {
		if !getsCommonPlan(c, n) {
			return ""
		}
		return s.updates.Reason(n, now, w.refusal)
	}, err
}

// refusal says why a node would refuse the request, in words that nodes can share.
func (w work) refusal(n *node.Node) string {
	l, err := w.of(n)
	if err != nil {
		_, l.Refusal = w.c.StatusOf(err, 0)
	}
	return strings.ReplaceAll(l.Refusal, n.UUID, "NODE")
}

// getsCommonPlan reports whether no rule refuses or hides a part of the plan to update a node's firmware. Such callers share that plan.
func getsCommonPlan(c ops.Caller, n *node.Node) bool {
	t := ops.TargetOf(n)
	if !policy.Must("node:set_provision_state").Allows(c.Who, t) {
		return false
	}
	if !c.Who.UnderFiles() {
		return true
	}

	update := []node.StepSpec{{Interface: "firmware", Step: "update"}}
	refusal := c.AuthorizeSteps(n, node.SetProvision{CleanSteps: update, ServiceSteps: update}, nil)
	readsCauses := policy.Must("node:get:last_error").Allows(c.Who, t) && policy.Must("node:get:driver_internal_info").Allows(c.Who, t)
	return refusal == nil && readsCauses
}
