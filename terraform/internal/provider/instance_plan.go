// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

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

	switch {
	case old.imported() && old.Image.ValueString() != noImage:
		return keeps
	case inPlace && machine.IsInstalling(state): // an interrupted rebuild may yet fail
		return rebuilds
	case !changed:
		return keeps
	case inPlace && !neverInstalled:
		return rebuilds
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
		warnOfErasure(old, &r.Diagnostics)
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
		"If this instance replaces a tainted one, the disks of that machine will be erased first.")
	_, inState := k.site.refreshed.Load(old.ID)
	if inState && old.Node.UUID != "" {
		warnOfErasedNode(old.NodeName(), &r.Diagnostics)
	}

	err = k.checkCreation(ctx, next, old, r)
	tainted := inState && predecessor == ""
	checkedAgain := next.WriteOnly.IsNull() // by Delete, which gets no write-only data

	if err != nil && tainted && checkedAgain { // an error would stop a destroy too
		err = machine.InconclusiveError{Cause: err}
	}
	reportCheck(err, next, &r.Diagnostics)
}

func (k instances) planChange(ctx context.Context, old, next *instanceModel, r *resource.ModifyPlanResponse) {
	writeNote(ctx, r.Private, predecessorNote, old.ID.ValueString())
	next.attributes = old.attributes

	switch actionOf(old, next) {
	case keeps:
	case rebuilds:
		k.planRebuild(ctx, old, next, &r.Diagnostics)
	case replaces:
		k.planReplacement(ctx, old, next, r)
	}
	r.Diagnostics.Append(r.Plan.Set(ctx, next.stored())...)
}

func (k instances) planReplacement(ctx context.Context, old, next *instanceModel, r *resource.ModifyPlanResponse) {
	for _, name := range next.changesFrom(old.arguments) {
		r.RequiresReplace.Append(path.Root(name))
	}

	i, err := k.site.api.Find(ctx, old.ID.ValueString())
	if failed(&r.Diagnostics, err) {
		return
	}

	// planCreation has the last word, because only it gets the arguments that ignore_changes hides.
	warnOfErasure(old, &r.Diagnostics)
	var trial diag.Diagnostics
	reportCheck(k.checkCreation(ctx, next, i, r), next, &trial)
	r.Diagnostics.Append(trial.Warnings()...)
}

func (k instances) planRebuild(ctx context.Context, old, next *instanceModel, diags *diag.Diagnostics) {
	movesRoot := !old.imported() && slices.Contains(next.changesFrom(old.arguments), "root_disk")
	if movesRoot || !next.Installer.IsNull() {
		diags.AddAttributeError(path.Root("rebuild"), "A rebuild takes neither another root disk nor an installer",
			"Undo the change, or set rebuild = false to erase and replace the machine.")
		return
	}

	i := old.instance()
	if failed(diags, k.site.api.Refresh(ctx, i)) {
		return
	}
	k.checkRebuild(ctx, old, next, i, diags)

	disk := cmp.Or(k.site.api.RebuiltDisks(ctx, i), old.OverwrittenDisk.ValueString())
	diags.AddWarning(fmt.Sprintf("A rebuild of %s will overwrite %s", i.NodeName(), disk),
		"An update in place keeps its other disks. If the plan replaces the instance, as with -replace, all are erased.")

	next.State, next.Power, next.ImageURL = types.StringUnknown(), types.StringUnknown(), types.StringUnknown()
	next.Deployed = types.BoolValue(true)
	if !next.IP.Equal(old.IP) {
		next.Addresses = types.ListUnknown(types.StringType)
	}
}

func warnOfErasure(m *instanceModel, diags *diag.Diagnostics) {
	if m != nil && m.Node.ValueString() != "" {
		warnOfErasedNode(m.Node.ValueString(), diags)
	}
}

// warnOfErasedNode names the node in the summary, because Terraform shows only one of the warnings that share theirs.
func warnOfErasedNode(name string, diags *diag.Diagnostics) {
	diags.AddWarning("The disks of "+name+" will be erased", "Its system ends, and Ferrite cleans the machine as after any undeploy.")
}
