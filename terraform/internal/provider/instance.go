// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/terraform/internal/machine"
)

// instances is the resource ferrite_instance.
type instances struct{ site *site }

func (instances) Metadata(_ context.Context, _ resource.MetadataRequest, r *resource.MetadataResponse) {
	r.TypeName = "ferrite_instance"
}

// Create saves the instance after a failure or an interruption too. Terraform marks it as tainted, and so releases it.
func (k instances) Create(ctx context.Context, q resource.CreateRequest, r *resource.CreateResponse) {
	m, ok := loadPlan(ctx, q.Plan, q.Config, &r.Diagnostics)
	if !ok {
		return
	}
	ctx, cancel := k.site.within(ctx, m.Timeouts.Create)
	defer cancel()

	i := m.instance()
	err := k.site.api.Reserve(ctx, i, m.Selector.ValueString())
	if err == nil {
		err = k.site.api.Deploy(ctx, i, m.deployment())
	}
	if !failed(&r.Diagnostics, err) {
		k.label(ctx, i, i.Name, &r.Diagnostics)
	}
	if i.ID == "" {
		return
	}

	showWarnings(i, &r.Diagnostics)
	m.show(i)
	k.showHardware(ctx, m, i, &r.Diagnostics)
	r.Diagnostics.Append(r.State.Set(ctx, m.stored())...)
	if ctx.Err() == nil { // after a second Ctrl-C, Terraform ends the provider in good order, but saves nothing
		k.site.journal.Reported(i.ID)
	}
}

func (k instances) Read(ctx context.Context, q resource.ReadRequest, r *resource.ReadResponse) {
	m, ok := load[instanceModel](ctx, q.State, &r.Diagnostics)
	if !ok {
		return
	}
	ctx, cancel := k.site.within(ctx, m.Timeouts.Read)
	defer cancel()

	i := m.instance()
	k.site.journal.Reported(i.ID)
	k.site.refreshed.Store(i.ID, nil)
	if err := k.site.api.Refresh(ctx, i); machine.IsGone(err) {
		r.State.RemoveResource(ctx)
		return
	} else if failed(&r.Diagnostics, err) {
		return
	}

	m.show(i)
	m.showImage(i, readNote[alias](ctx, q.Private, aliasNote))
	k.showHardware(ctx, &m, i, &r.Diagnostics)

	hasAllArguments := !m.imported() && m.WriteOnlyVersion.IsNull()
	m.Drifted = types.BoolValue(hasAllArguments && k.site.api.Difference(ctx, i, m.deployment()) != nil)
	r.Diagnostics.Append(r.State.Set(ctx, m)...)
}

// Update keeps the old state after a failure, so that the next plan has the same change.
func (k instances) Update(ctx context.Context, q resource.UpdateRequest, r *resource.UpdateResponse) {
	old, _ := load[*instanceModel](ctx, q.State, &r.Diagnostics)
	m, ok := loadPlan(ctx, q.Plan, q.Config, &r.Diagnostics)
	if !ok {
		return
	}
	ctx, cancel := k.site.within(ctx, m.Timeouts.Update)
	defer cancel()

	i := old.instance()
	if failed(&r.Diagnostics, k.site.api.Refresh(ctx, i)) {
		return
	}

	switch rebuildPlanned := m.State.IsUnknown(); {
	case rebuildPlanned:
		planned := reinstallation(old, m, m.deployment())
		planned.PlannedDisk = m.OverwrittenDisk.ValueString()
		if failed(&r.Diagnostics, k.site.api.Rebuild(ctx, i, planned)) {
			return
		}
		writeNote(ctx, r.Private, aliasNote, nil)
		showWarnings(i, &r.Diagnostics)
		m.showRebuilt(i)
	case old.imported():
		if failed(&r.Diagnostics, k.site.api.CheckImport(ctx, i, m.deployment())) {
			return // otherwise the next plan would replace it
		}
		writeNote(ctx, r.Private, aliasNote, alias{OfNode: i.Image(), OfFile: m.Image.ValueString()})
	}

	k.rename(ctx, m, i, &r.Diagnostics)
	r.Diagnostics.Append(r.State.Set(ctx, m.stored())...)
}

// rename also labels a node without an instance_name, as an import or an earlier provider has left it.
func (k instances) rename(ctx context.Context, m *instanceModel, i *machine.Instance, diags *diag.Diagnostics) {
	name := m.Name.ValueString()
	isNew := name != i.Name
	if isNew && failed(diags, k.site.api.Rename(ctx, i, name)) {
		m.Name = types.StringValue(i.Name)
		return
	}

	if isNew || i.Node.InstanceName == "" {
		k.label(ctx, i, name, diags)
	}
}

// label only warns of a failure, because an error would taint a new instance.
func (k instances) label(ctx context.Context, i *machine.Instance, name string, diags *diag.Diagnostics) {
	if err := k.site.api.Label(ctx, i, name); err != nil {
		diags.AddWarning("The instance_name of "+i.NodeName()+" was not set",
			fmt.Sprintf(`Run "ferrite node set %s instance_name=%s". %s`, i.NodeName(), name, err))
	}
}

func showWarnings(i *machine.Instance, diags *diag.Diagnostics) {
	for _, warning := range i.Answer.Warnings {
		diags.AddWarning(warning, "This concerns node "+i.NodeName()+".")
	}
}

func (k instances) Delete(ctx context.Context, q resource.DeleteRequest, r *resource.DeleteResponse) {
	m, ok := load[instanceModel](ctx, q.State, &r.Diagnostics)
	if !ok {
		return
	}
	ctx, cancel := k.site.within(ctx, m.Timeouts.Delete)
	defer cancel()

	i := m.instance()
	successor := readNote[*machine.Successor](ctx, q.Private, successorNote)
	if successor != nil && failed(&r.Diagnostics, k.site.api.PrepareReplacement(ctx, *successor, i.ID)) {
		return
	}

	wait := m.WaitForCleaning.IsNull() || m.WaitForCleaning.ValueBool()
	if !failed(&r.Diagnostics, k.site.api.Release(ctx, i, wait)) && i.Stall() != "" {
		r.Diagnostics.AddWarning("Node "+i.NodeName()+" is released, but not erased yet", i.Stall())
	}
}

func (k instances) ImportState(ctx context.Context, q resource.ImportStateRequest, r *resource.ImportStateResponse) {
	x, err := k.site.api.Allocation(ctx, q.ID)
	if machine.IsGone(err) {
		err = fmt.Errorf(`wanted a name from "ferrite allocation list"; see docs/reference/TERRAFORM.md: %w`, err)
	}
	if !failed(&r.Diagnostics, err) {
		r.Diagnostics.Append(r.State.SetAttribute(ctx, path.Root("id"), x.UUID)...)
		r.Diagnostics.Append(r.State.SetAttribute(ctx, path.Root("deployed"), true)...)
	}
}
