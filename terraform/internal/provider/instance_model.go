// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
	"ferrite/terraform/internal/machine"
)

// The providers before 0.9.0 have stored these in place of an image, and behind one.
const (
	noImage     = "(none)"
	driftSuffix = " (rebuilt with other arguments)"
)

type instanceModel struct {
	Name            types.String   `tfsdk:"name"`
	Selector        types.String   `tfsdk:"selector"`
	Rebuild         types.Bool     `tfsdk:"rebuild"`
	WaitForCleaning types.Bool     `tfsdk:"wait_for_cleaning"` // null = true
	AllowUnchecked  types.Bool     `tfsdk:"allow_unchecked"`
	Timeouts        timeouts.Value `tfsdk:"timeouts"`

	arguments
	attributes
}

// attributes are what the provider computes.
type attributes struct {
	ID              types.String `tfsdk:"id"`
	Node            types.String `tfsdk:"node"`
	State           types.String `tfsdk:"provision_state"`
	Power           types.String `tfsdk:"power_state"`
	ImageURL        types.String `tfsdk:"image_url"`
	Addresses       types.List   `tfsdk:"addresses"`
	OverwrittenDisk types.String `tfsdk:"overwritten_disk"`
	Deployed        types.Bool   `tfsdk:"deployed"`
	Drifted         types.Bool   `tfsdk:"drifted"`
	MACs            types.List   `tfsdk:"macs"`
	Hardware        types.Object `tfsdk:"hardware"`
}

// loadPlan reads a plan with the write-only user data of its configuration. It returns nil for a destruction.
func loadPlan(ctx context.Context, plan tfsdk.Plan, config tfsdk.Config, diags *diag.Diagnostics) (*instanceModel, bool) {
	m, _ := load[*instanceModel](ctx, plan, diags)
	if m != nil {
		diags.Append(config.GetAttribute(ctx, path.Root("user_data_wo"), &m.WriteOnly)...)
	}
	return m, !diags.HasError()
}

// stored returns what may enter a plan or a state.
func (m *instanceModel) stored() instanceModel {
	public := *m
	public.WriteOnly = types.StringNull()
	return public
}

func (m *instanceModel) instance() *machine.Instance {
	return &machine.Instance{ID: m.ID.ValueString(), Name: m.Name.ValueString(), Deployed: m.Deployed.ValueBool()}
}

// show takes the computed attributes from an instance.
func (m *instanceModel) show(i *machine.Instance) {
	m.ID = types.StringValue(i.ID)
	m.Name = types.StringValue(i.Name)
	m.Node = types.StringValue(i.NodeName())
	m.State = types.StringValue(string(i.Node.ProvisionState))
	m.Power = types.StringValue(string(i.Node.PowerState))
	m.OverwrittenDisk = types.StringValue(i.WrittenDisk(cmp.Or(m.OverwrittenDisk.ValueString(), i.Answer.RootDisk, machine.UnnamedDisk)))
	m.ImageURL = types.StringValue(redact.URLSecrets(node.Text(i.Node.InstanceInfo["image_source"])))
	m.Deployed = types.BoolValue(i.Deployed)
	m.Drifted = types.BoolValue(false)

	var addresses []attr.Value
	for _, a := range hostaddr.Addresses(hostaddr.OfInstance(i.Node.NetworkData, i.Node.InstanceInfo)) {
		addresses = append(addresses, types.StringValue(a.IP.Addr().String()))
	}
	m.Addresses = types.ListValueMust(types.StringType, addresses)
}

// showRebuilt takes the attributes that the plan of a rebuild has left open. Terraform lets no others change.
func (m *instanceModel) showRebuilt(i *machine.Instance) {
	now := *m
	now.show(i)

	m.State, m.Power, m.ImageURL = now.State, now.Power, now.ImageURL
	if m.Addresses.IsUnknown() {
		m.Addresses = now.Addresses
	}
	if m.OverwrittenDisk.IsUnknown() {
		m.OverwrittenDisk = now.OverwrittenDisk
	}
}

// showImage takes the image from a node. It must be one that can be installed, because ignore_changes makes it the
// wanted one. So that of a failed rebuild does not count.
func (m *instanceModel) showImage(i *machine.Instance, imported alias) {
	image := strings.TrimSuffix(m.Image.ValueString(), driftSuffix)
	switch {
	case !m.hasSystem() && image != "" && image != noImage:
	case imported.OfFile != "" && i.HasImage(imported.OfNode):
		image = imported.OfFile
	case !i.HasImage(image):
		image = i.Image()
	}

	m.Image = types.StringNull()
	if image != "" {
		m.Image = types.StringValue(image)
	}
}

// hasSystem reports whether the machine has a system, or is getting one.
func (m *instanceModel) hasSystem() bool {
	state := node.State(m.State.ValueString())
	return state != "" && state != node.Available && state != node.DeployFailed
}

// imported reports whether no apply has recorded the arguments yet, most of which the API does not return.
func (m *instanceModel) imported() bool { return m.Selector.IsNull() }
