// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

func (instances) Schema(ctx context.Context, _ resource.SchemaRequest, r *resource.SchemaResponse) {
	text := schema.StringAttribute{Optional: true}
	secret := schema.StringAttribute{Optional: true, Sensitive: true}
	number := schema.Int64Attribute{Optional: true}
	flag := schema.BoolAttribute{Optional: true}
	computed := schema.StringAttribute{Computed: true}
	computedList := schema.ListAttribute{Computed: true, ElementType: types.StringType}

	r.Schema.Blocks = map[string]schema.Block{"timeouts": timeouts.BlockAll(ctx)}
	r.Schema.Attributes = map[string]schema.Attribute{
		"name":     schema.StringAttribute{Required: true},
		"selector": text, // an import has none
		"rebuild":  flag, "wait_for_cleaning": flag, "allow_unchecked": flag,

		"image": text, "checksum": text, "format": text, "root_disk": text,
		"ssh_keys": text, "hostname": text, "user_data": secret, "other_reader": flag, "configdrive": secret,
		"ip": text, "gateway": text, "dns": text, "mac": text, "bond": text, "bond_mode": text, "vlan": number,
		"user_data_wo":         schema.StringAttribute{Optional: true, Sensitive: true, WriteOnly: true},
		"user_data_wo_version": number,
		"installer": schema.SingleNestedAttribute{Optional: true, Attributes: map[string]schema.Attribute{
			"kernel": text, "initrd": text, "iso": text, "kernel_arguments": text, "answer_file": secret, "answer_name": text,
			"timeout": number, "until_power_off": flag, "risk_protected_disks": flag,
		}},

		"id": computed, "node": computed, "overwritten_disk": computed,
		"provision_state": computed, "power_state": computed, "image_url": computed,
		"addresses": computedList, "macs": computedList,
		"hardware": schema.ObjectAttribute{Computed: true, AttributeTypes: hardwareTypes},
		"deployed": schema.BoolAttribute{Computed: true}, "drifted": schema.BoolAttribute{Computed: true},
	}
}

// ValidateConfig also warns of what killed runs have left. A destroy with an empty state asks the provider nothing else.
func (k instances) ValidateConfig(ctx context.Context, q resource.ValidateConfigRequest, r *resource.ValidateConfigResponse) {
	k.site.warnOfLeftovers(&r.Diagnostics)

	m, ok := load[instanceModel](ctx, q.Config, &r.Diagnostics)
	switch {
	case !ok:
	case m.Image.IsNull() && m.Installer.IsNull():
		r.Diagnostics.AddAttributeError(path.Root("image"), "The image is missing", "Set image or installer.")
	case m.WriteOnly.IsNull() || m.WriteOnly.IsUnknown():
	case m.WriteOnlyVersion.IsNull() || m.UserData.ValueString() != "":
		r.Diagnostics.AddAttributeError(path.Root("user_data_wo"), "Write-only user data needs a version, and replaces user_data",
			"Set user_data_wo_version, and leave user_data out.")
	}
}
