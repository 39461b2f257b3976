// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"fmt"
	"net/http"

	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/terraform/internal/machine"
)

// instances is the resource ferrite_instance.
type instances struct{ site *site }

func (instances) Metadata(_ context.Context, _ resource.MetadataRequest, r *resource.MetadataResponse) {
	r.TypeName = "ferrite_instance"
}

func (instances) Schema(_ context.Context, _ resource.SchemaRequest, r *resource.SchemaResponse) {
	required := schema.StringAttribute{Required: true}
	optional := schema.StringAttribute{Optional: true}
	computed := schema.StringAttribute{Computed: true}
	r.Schema.Attributes = map[string]schema.Attribute{
		"name": required, "selector": required, "image": required,
		"checksum": optional, "ssh_keys": optional, "hostname": optional, "root_disk": optional,
		"ip": optional, "gateway": optional, "dns": optional,
		"user_data": schema.StringAttribute{Optional: true, Sensitive: true},

		"id": computed, "node": computed, "overwritten_disk": computed,
		"provision_state": computed, "power_state": computed, "image_url": computed,
		"addresses": schema.ListAttribute{Computed: true, ElementType: types.StringType},
		"deployed":  schema.BoolAttribute{Computed: true},
	}
}

// Create saves the instance after a failure or an interruption too. Terraform marks it as tainted, and so releases it.
func (k instances) Create(ctx context.Context, q resource.CreateRequest, r *resource.CreateResponse) {
	m, ok := load[instanceModel](ctx, q.Plan, &r.Diagnostics)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, k.site.timeout)
	defer cancel()

	i := m.instance()
	err := k.site.api.Reserve(ctx, i, m.Selector.ValueString())
	if err == nil {
		err = k.site.api.Deploy(ctx, i, m.deployment())
	}
	failed(&r.Diagnostics, err)
	if i.ID == "" {
		return
	}

	for _, warning := range i.Answer.Warnings {
		r.Diagnostics.AddWarning(warning, "This concerns node "+i.NodeName()+".")
	}
	m.show(i)
	r.Diagnostics.Append(r.State.Set(ctx, m)...)
	if ctx.Err() == nil { // after a second Ctrl-C, Terraform ends the provider in good order, but saves nothing
		k.site.journal.Reported(i.ID)
	}
}

func (k instances) Read(ctx context.Context, q resource.ReadRequest, r *resource.ReadResponse) {
	m, ok := load[instanceModel](ctx, q.State, &r.Diagnostics)
	if !ok {
		return
	}

	i := m.instance()
	k.site.journal.Reported(i.ID)
	if err := k.site.api.Refresh(ctx, i); machine.IsGone(err) {
		r.State.RemoveResource(ctx)
		return
	} else if failed(&r.Diagnostics, err) {
		return
	}

	m.show(i)
	m.showImage(i.Node)
	if !m.imported() && k.site.api.Difference(ctx, i, m.deployment()) != nil {
		m.Image = types.StringValue(m.Image.ValueString() + " (rebuilt with other arguments)")
	}
	r.Diagnostics.Append(r.State.Set(ctx, m)...)
}

// Update never touches the machine: see ModifyPlan.
func (k instances) Update(ctx context.Context, q resource.UpdateRequest, r *resource.UpdateResponse) {
	old, _ := load[instanceModel](ctx, q.State, &r.Diagnostics)
	m, ok := load[instanceModel](ctx, q.Plan, &r.Diagnostics)
	i := m.instance()
	if !ok || failed(&r.Diagnostics, k.site.api.Refresh(ctx, i)) {
		return
	}
	if old.imported() && failed(&r.Diagnostics, k.site.api.Difference(ctx, i, m.deployment())) {
		return // otherwise the next plan would replace it
	}

	rename := func() error {
		patch := []map[string]string{{"op": "add", "path": "/name", "value": m.Name.ValueString()}}
		return k.site.api.Client.Do(ctx, http.MethodPatch, "/v1/allocations/"+i.ID, patch, nil)
	}
	if !failed(&r.Diagnostics, k.site.api.Retry(ctx, rename)) {
		r.State.Raw = q.Plan.Raw
	}
}

func (k instances) Delete(ctx context.Context, q resource.DeleteRequest, r *resource.DeleteResponse) {
	ctx, cancel := context.WithTimeout(ctx, k.site.timeout)
	defer cancel()
	if m, ok := load[instanceModel](ctx, q.State, &r.Diagnostics); ok {
		failed(&r.Diagnostics, k.site.api.Release(ctx, m.instance()))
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
