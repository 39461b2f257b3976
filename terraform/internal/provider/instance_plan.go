// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/node"
	"ferrite/terraform/internal/machine"
)

// action is what a change of an instance does to its machine.
type action int

const (
	keeps action = iota
	rebuilds
	replaces
)

func actionOf(old, next *instanceModel) action {
	state := node.State(old.State.ValueString())
	changed := len(next.changesFrom(old.arguments)) > 0
	inPlace := next.Rebuild.ValueBool() || next.Rebuild.IsUnknown()
	neverInstalled := state == "" || state == node.Available
	failedRebuild := state == node.DeployFailed && old.Deployed.ValueBool()

	switch {
	case old.imported() && old.hasSystem():
		return keeps
	case inPlace && machine.IsInstalling(state): // an interrupted rebuild may yet fail
		return rebuilds
	case !changed && old.hasSystem():
		return keeps
	case inPlace && !neverInstalled:
		return rebuilds
	case !changed && failedRebuild: // its other disks have data
		return keeps
	default:
		return replaces
	}
}

// ModifyPlan decides what a change does, checks that it can succeed, and says what happens to disks.
func (k instances) ModifyPlan(ctx context.Context, q resource.ModifyPlanRequest, r *resource.ModifyPlanResponse) {
	old, _ := load[*instanceModel](ctx, q.State, &r.Diagnostics)
	next, ok := loadPlan(ctx, q.Plan, q.Config, &r.Diagnostics)
	if !ok {
		return
	}

	writeNote(ctx, r.Private, successorNote, nil) // a failed destruction leaves it in the state
	if next == nil {
		k.warnOfErasure(ctx, old, &r.Diagnostics)
		k.site.destroys.Store(true)
		if refusal := k.site.excused.Load(); refusal != nil {
			failed(&r.Diagnostics, fmt.Errorf("its successor may fail: %w\n\n%s", *refusal, waysAround))
		}
		return
	}

	ctx, cancel := k.site.within(ctx, next.Timeouts.Read)
	defer cancel()

	lacksSelector := next.Selector.IsNull() && (old == nil || !old.imported())
	drawsFromNothing := old == nil && next.Selector.Equal(types.StringValue(""))
	switch {
	case next.Name.Equal(types.StringValue("")):
		r.Diagnostics.AddAttributeError(path.Root("name"), "The name is empty", "Give each instance its own name.")
	case lacksSelector || drawsFromNothing:
		r.Diagnostics.AddAttributeError(path.Root("selector"), "The selector is missing", `Set one, or "*" for any machine.`)
	case old == nil:
		k.planCreation(ctx, next, r)
	default:
		k.planChange(ctx, old, next, r)
	}
}

// planCreation also gets each replacement. For a tainted instance, this is the only call. For any other it is the
// second, of which Terraform shows only the errors.
func (k instances) planCreation(ctx context.Context, next *instanceModel, r *resource.ModifyPlanResponse) {
	predecessor := readNote[string](ctx, r.Private, predecessorNote)
	old, err := k.site.api.Find(ctx, cmp.Or(predecessor, next.Name.ValueString()))
	if failed(&r.Diagnostics, err) {
		return
	}

	r.Diagnostics.AddWarning("The root disk of a free machine will be overwritten",
		"If this instance replaces a tainted one, that machine is released first, which can erase its disks.")
	_, inState := k.site.refreshed.Load(old.ID)
	if inState && old.Node.UUID != "" {
		k.warnOfErasedNode(ctx, old.NodeName(), &r.Diagnostics)
	}

	err = k.checkCreation(ctx, next, old, r)
	if errors.Is(err, machine.ErrUnknown) && predecessor == "" && !inState { // a machine that was never saved is taken over
		err = machine.InconclusiveError{Cause: err}
	}
	tainted := inState && predecessor == ""
	checkedAgain := next.WriteOnly.IsNull()   // by Delete, which gets no write-only data
	mayBeDestroyed := tainted && checkedAgain // an error would stop a destroy too
	mayBeSupplied := old.Node.UUID == "" && client.CodeOf(err) == errcode.UnknownImage
	_, inconclusive := errors.AsType[machine.InconclusiveError](err)
	wouldFail := err != nil && !inconclusive && !next.AllowUnchecked.ValueBool()

	if wouldFail && (mayBeDestroyed || mayBeSupplied) {
		k.site.excused.Store(new(err))
		if !k.site.destroys.Load() {
			err = machine.InconclusiveError{Cause: err}
		}
	}
	reportCheck(err, waysAround, next, &r.Diagnostics)
}

func (k instances) planChange(ctx context.Context, old, next *instanceModel, r *resource.ModifyPlanResponse) {
	writeNote(ctx, r.Private, predecessorNote, old.ID.ValueString())
	next.attributes = old.attributes

	if act := actionOf(old, next); act == keeps {
		warnOfDrift(old, &r.Diagnostics)
	} else {
		k.planReinstallation(ctx, act, old, next, r)
	}
	r.Diagnostics.Append(r.Plan.Set(ctx, next.stored())...)
}

func (k instances) planReinstallation(ctx context.Context, act action, old, next *instanceModel, r *resource.ModifyPlanResponse) {
	i := old.instance()
	err := k.site.api.Refresh(ctx, i)
	if act == replaces && machine.IsGone(err) {
		i = &machine.Instance{}
	} else if failed(&r.Diagnostics, err) {
		return
	}

	isActive := old.State.ValueString() == string(node.Active) && i.Node.ProvisionState == node.Active
	switch {
	case isActive && k.isRespelled(ctx, old, next, i):
		next.Drifted = types.BoolValue(false)
	case act == rebuilds:
		k.planRebuild(ctx, old, next, i, &r.Diagnostics)
	default:
		k.planReplacement(ctx, old, next, i, r)
	}
}

func (k instances) planReplacement(ctx context.Context, old, next *instanceModel, i *machine.Instance, r *resource.ModifyPlanResponse) {
	for _, name := range next.changesFrom(old.arguments) {
		r.RequiresReplace.Append(path.Root(name))
	}
	if !old.hasSystem() {
		next.State = types.StringUnknown()
		r.RequiresReplace.Append(path.Root("provision_state"))
	}

	// planCreation has the last word, because only it gets the arguments that ignore_changes hides.
	k.warnOfErasure(ctx, old, &r.Diagnostics)
	var trial diag.Diagnostics
	reportCheck(k.checkCreation(ctx, next, i, r), waysAround, next, &trial)
	r.Diagnostics.Append(trial.Warnings()...)
}

func (k instances) planRebuild(ctx context.Context, old, next *instanceModel, i *machine.Instance, diags *diag.Diagnostics) {
	if !next.Installer.IsNull() {
		diags.AddAttributeError(path.Root("rebuild"), "A rebuild takes no installer",
			"Undo the change, or set rebuild = false to erase and replace the machine.")
		return
	}

	// The apply plans again, and Terraform refuses it if a known attribute then has another value.
	disk := cmp.Or(k.checkRebuild(ctx, old, next, i, diags), formerDisk(old, next))
	next.OverwrittenDisk = types.StringUnknown()
	if disk != "" {
		next.OverwrittenDisk = types.StringValue(disk)
	}
	disk = cmp.Or(disk, next.RootDisk.ValueString(), machine.UnnamedDisk)
	diags.AddWarning(fmt.Sprintf("A rebuild of %s will overwrite %s", i.NodeName(), disk),
		"An update in place keeps its other disks. If the plan replaces the instance, as with -replace, all are erased.")

	next.State, next.Power, next.ImageURL = types.StringUnknown(), types.StringUnknown(), types.StringUnknown()
	next.Deployed, next.Drifted = types.BoolValue(true), types.BoolValue(false)
	if !next.IP.Equal(old.IP) {
		next.Addresses = types.ListUnknown(types.StringType)
	}
}

// warnOfDrift plans nothing, because a provider cannot see whether ignore_changes is meant to keep the machine.
func warnOfDrift(m *instanceModel, diags *diag.Diagnostics) {
	const advice = "The plan leaves it alone. To reinstall it in place, "
	if m.Drifted.ValueBool() {
		diags.AddWarning(m.Node.ValueString()+" was rebuilt with other arguments", advice+"raise user_data_wo_version while rebuild is true.")
	} else if !m.hasSystem() {
		diags.AddWarning("The last rebuild of "+m.Node.ValueString()+" has failed", advice+"set rebuild = true.")
	}
}
