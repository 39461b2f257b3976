// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// ValidateConfig warns of what killed runs have left. A destroy with an empty state asks the provider nothing else.
func (k instances) ValidateConfig(
	_ context.Context, _ resource.ValidateConfigRequest, r *resource.ValidateConfigResponse,
) {
	if left := k.site.journal.Left(); len(left) > 0 {
		r.Diagnostics.AddWarning("An interrupted apply may have left machines that the state lacks",
			"An apply takes them over: "+strings.Join(left, ", ")+`. If "ferrite allocation list" shows none of them, `+
				"delete the folder .terraform/ferrite.")
	}
}

// ModifyPlan decides which changes replace an instance, and says what happens to disks.
func (instances) ModifyPlan(ctx context.Context, q resource.ModifyPlanRequest, r *resource.ModifyPlanResponse) {
	old, _ := load[*instanceModel](ctx, q.State, &r.Diagnostics)
	next, ok := load[*instanceModel](ctx, q.Plan, &r.Diagnostics)
	switch {
	case !ok:
	case next == nil:
		warnOfErasure(old, &r.Diagnostics)
	case next.Name.Equal(types.StringValue("")):
		r.Diagnostics.AddAttributeError(path.Root("name"), "The name is empty", "Give each instance its own name.")
	case old == nil: // Terraform also hides a tainted instance in this way
		r.Diagnostics.AddWarning("The root disk of a free machine will be overwritten",
			"If this instance replaces a tainted one, the disks of that machine will be erased first.")
	default:
		planChange(ctx, old, next, r)
	}
}

func planChange(ctx context.Context, old, next *instanceModel, r *resource.ModifyPlanResponse) {
	for name, was := range old.installed() {
		unread := old.imported() && was.IsNull()
		if !unread && !was.Equal(next.installed()[name]) {
			r.RequiresReplace.Append(path.Root(name))
		}
	}
	if len(r.RequiresReplace) > 0 {
		warnOfErasure(old, &r.Diagnostics)
		return
	}

	next.ID, next.Node, next.Addresses = old.ID, old.Node, old.Addresses
	next.State, next.Power, next.ImageURL = old.State, old.Power, old.ImageURL
	next.OverwrittenDisk, next.Deployed = old.OverwrittenDisk, old.Deployed
	r.Diagnostics.Append(r.Plan.Set(ctx, next)...)
}

// warnOfErasure names the node in the summary, because Terraform shows only one of the warnings that share theirs.
func warnOfErasure(m *instanceModel, diags *diag.Diagnostics) {
	if m != nil && m.Node.ValueString() != "" {
		diags.AddWarning("The disks of "+m.Node.ValueString()+" will be erased",
			"Its system ends, and Ferrite cleans the machine as after any undeploy.")
	}
}
