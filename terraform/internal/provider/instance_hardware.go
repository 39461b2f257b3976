// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/terraform/internal/machine"
)

var (
	diskType = types.ObjectType{AttrTypes: map[string]attr.Type{
		"name": types.StringType, "model": types.StringType, "serial": types.StringType, "wwn": types.StringType,
		"size": types.Int64Type, "type": types.StringType,
	}}
	hardwareTypes = map[string]attr.Type{
		"vendor": types.StringType, "model": types.StringType, "serial": types.StringType, "architecture": types.StringType,
		"cpus": types.Int64Type, "memory_mb": types.Int64Type, "disks": types.ListType{ElemType: diskType},
	}
)

// showHardware reads the attributes macs and hardware. A failure only warns, because an error would taint a new instance.
func (k instances) showHardware(ctx context.Context, m *instanceModel, i *machine.Instance, diags *diag.Diagnostics) {
	if m.MACs.IsUnknown() {
		m.MACs, m.Hardware = types.ListNull(types.StringType), types.ObjectNull(hardwareTypes)
	}
	if i.Node.UUID == "" || diags.HasError() {
		return
	}

	ports, portsErr := k.site.api.Ports(ctx, i)
	if portsErr == nil {
		m.MACs = macsOf(ports)
	}
	hardware, hardwareErr := k.site.api.Hardware(ctx, i)
	if hardwareErr == nil {
		m.Hardware = hardwareOf(hardware)
	}

	if err := cmp.Or(portsErr, hardwareErr); err != nil && client.CodeOf(err) != errcode.Forbidden {
		diags.AddWarning("The hardware of "+i.NodeName()+" could not be read", "The next plan tries again. "+err.Error())
	}
}

func macsOf(ports []*client.Port) types.List {
	slices.SortFunc(ports, func(a, b *client.Port) int { return cmp.Compare(a.Address, b.Address) })

	var macs []attr.Value
	for _, port := range ports {
		macs = append(macs, types.StringValue(port.Address))
	}
	return types.ListValueMust(types.StringType, macs)
}

func hardwareOf(h client.Hardware) types.Object {
	text, number := types.StringValue, types.Int64Value

	var disks []attr.Value
	for _, d := range h.Disks {
		disks = append(disks, types.ObjectValueMust(diskType.AttrTypes, map[string]attr.Value{
			"name": text(d.Name), "model": text(d.Model), "serial": text(d.Serial), "wwn": text(d.WWN),
			"size": number(d.Size), "type": text(d.Type),
		}))
	}

	return types.ObjectValueMust(hardwareTypes, map[string]attr.Value{
		"vendor": text(h.Vendor), "model": text(h.Model), "serial": text(h.Serial), "architecture": text(h.Architecture),
		"cpus": number(int64(h.CPUs)), "memory_mb": number(int64(h.MemoryMB)), "disks": types.ListValueMust(diskType, disks),
	})
}
