// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
)

// arguments are what a deployment takes.
type arguments struct {
	Image     types.String `tfsdk:"image"`
	Checksum  types.String `tfsdk:"checksum"`
	Format    types.String `tfsdk:"format"`
	RootDisk  types.String `tfsdk:"root_disk"`
	Installer types.Object `tfsdk:"installer"`

	SSHKeys          types.String `tfsdk:"ssh_keys"`
	Hostname         types.String `tfsdk:"hostname"`
	UserData         types.String `tfsdk:"user_data"`
	WriteOnly        types.String `tfsdk:"user_data_wo"` // only a configuration has it
	WriteOnlyVersion types.Int64  `tfsdk:"user_data_wo_version"`
	OtherReader      types.Bool   `tfsdk:"other_reader"`
	Configdrive      types.String `tfsdk:"configdrive"`

	IP       types.String `tfsdk:"ip"`
	Gateway  types.String `tfsdk:"gateway"`
	DNS      types.String `tfsdk:"dns"`
	MAC      types.String `tfsdk:"mac"`
	Bond     types.String `tfsdk:"bond"`
	BondMode types.String `tfsdk:"bond_mode"`
	VLAN     types.Int64  `tfsdk:"vlan"`
}

// installed returns the arguments that only a new installation can change.
func (a arguments) installed() map[string]attr.Value {
	var installer []attr.Value
	for _, name := range []string{"kernel", "initrd", "iso", "kernel_arguments", "answer_file"} {
		installer = append(installer, member[types.String](a.Installer, name))
	}

	all := a.firstBoot()
	all["image"], all["checksum"], all["root_disk"] = a.Image, a.Checksum, a.RootDisk
	all["installer"] = types.ListValueMust(types.StringType, installer)
	return all
}

func (a arguments) firstBoot() map[string]attr.Value {
	return map[string]attr.Value{
		"ssh_keys": a.SSHKeys, "hostname": a.Hostname, "configdrive": a.Configdrive,
		"user_data": a.UserData, "user_data_wo_version": a.WriteOnlyVersion,
		"ip": a.IP, "gateway": a.Gateway, "dns": a.DNS, "mac": a.MAC, "bond": a.Bond, "bond_mode": a.BondMode, "vlan": a.VLAN,
	}
}

// changesFrom names the installed arguments that differ. User data that only becomes write-only does not.
func (a arguments) changesFrom(old arguments) []string {
	if !a.WriteOnly.IsNull() && a.WriteOnly.Equal(old.UserData) {
		a.UserData, a.WriteOnlyVersion = old.UserData, old.WriteOnlyVersion
	}

	was, is := old.installed(), a.installed()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(is)), func(name string) bool { return is[name].Equal(was[name]) })
}

// drops reports whether the first boot loses an argument.
func (a arguments) drops(old arguments) bool {
	was := old.firstBoot()
	for name, value := range a.firstBoot() {
		if value.IsNull() && !was[name].IsNull() {
			return true
		}
	}
	return false
}

// deployment leaves out what is not known yet.
func (a arguments) deployment() client.Deployment {
	d := client.Deployment{
		Image: a.Image.ValueString(), Checksum: a.Checksum.ValueString(), Format: a.Format.ValueString(),
		RootDisk: a.RootDisk.ValueString(), Installer: installerOf(a.Installer),
		SSHKeys: a.SSHKeys.ValueString(), Hostname: a.Hostname.ValueString(), OtherReader: a.OtherReader.ValueBool(),
		UserData: cmp.Or(a.UserData.ValueString(), a.WriteOnly.ValueString()), Configdrive: driveOf(a.Configdrive.ValueString()),
	}
	if !anyUnknown(a.IP, a.MAC, a.Bond, a.VLAN) { // a part of a network would be refused
		d.IP, d.Gateway, d.DNS = a.IP.ValueString(), a.Gateway.ValueString(), a.DNS.ValueString()
		d.MAC, d.Bond, d.BondMode = a.MAC.ValueString(), a.Bond.ValueString(), a.BondMode.ValueString()
		d.VLAN = int(a.VLAN.ValueInt64())
	}
	return d
}

func driveOf(text string) any {
	switch {
	case text == "":
		return nil
	case json.Valid([]byte(text)):
		return json.RawMessage(text)
	default:
		return text
	}
}

func installerOf(o types.Object) *client.Installer {
	if o.IsNull() {
		return nil
	}

	text := func(name string) string { return member[types.String](o, name).ValueString() }
	return &client.Installer{
		Kernel: text("kernel"), Initrd: text("initrd"), ISO: text("iso"), Arguments: text("kernel_arguments"),
		AnswerFile: []byte(text("answer_file")), AnswerName: text("answer_name"),
		Timeout:            int(member[types.Int64](o, "timeout").ValueInt64()),
		UntilPowerOff:      member[types.Bool](o, "until_power_off").ValueBool(),
		RiskProtectedDisks: member[types.Bool](o, "risk_protected_disks").ValueBool(),
	}
}

// member is null if its object is null or unknown.
func member[T attr.Value](o types.Object, name string) T {
	value, _ := o.Attributes()[name].(T)
	return value
}

func anyUnknown(values ...attr.Value) bool { return slices.ContainsFunc(values, attr.Value.IsUnknown) }
