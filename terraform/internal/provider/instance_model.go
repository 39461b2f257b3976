// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package provider

import (
	"cmp"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"ferrite/client"
	"ferrite/internal/hostaddr"
	"ferrite/internal/redact"
	"ferrite/node"
	"ferrite/terraform/internal/machine"
)

type instanceModel struct {
	Name     types.String `tfsdk:"name"`
	Selector types.String `tfsdk:"selector"`

	Image    types.String `tfsdk:"image"`
	Checksum types.String `tfsdk:"checksum"`
	SSHKeys  types.String `tfsdk:"ssh_keys"`
	UserData types.String `tfsdk:"user_data"`
	Hostname types.String `tfsdk:"hostname"`
	RootDisk types.String `tfsdk:"root_disk"`
	IP       types.String `tfsdk:"ip"`
	Gateway  types.String `tfsdk:"gateway"`
	DNS      types.String `tfsdk:"dns"`

	ID              types.String `tfsdk:"id"`
	Node            types.String `tfsdk:"node"`
	State           types.String `tfsdk:"provision_state"`
	Power           types.String `tfsdk:"power_state"`
	ImageURL        types.String `tfsdk:"image_url"`
	Addresses       types.List   `tfsdk:"addresses"`
	OverwrittenDisk types.String `tfsdk:"overwritten_disk"`
	Deployed        types.Bool   `tfsdk:"deployed"`
}

// installed returns the arguments that only a new deployment can change.
func (m *instanceModel) installed() map[string]types.String {
	return map[string]types.String{
		"image": m.Image, "checksum": m.Checksum, "ssh_keys": m.SSHKeys, "user_data": m.UserData,
		"hostname": m.Hostname, "root_disk": m.RootDisk, "ip": m.IP, "gateway": m.Gateway, "dns": m.DNS,
	}
}

func (m *instanceModel) deployment() client.Deployment {
	return client.Deployment{
		Image: m.Image.ValueString(), Checksum: m.Checksum.ValueString(), RootDisk: m.RootDisk.ValueString(),
		SSHKeys: m.SSHKeys.ValueString(), UserData: m.UserData.ValueString(), Hostname: m.Hostname.ValueString(),
		IP: m.IP.ValueString(), Gateway: m.Gateway.ValueString(), DNS: m.DNS.ValueString(),
	}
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
	m.OverwrittenDisk = types.StringValue(cmp.Or(m.OverwrittenDisk.ValueString(), i.Answer.RootDisk, "the root disk"))
	m.ImageURL = types.StringValue(redact.URLSecrets(node.Text(i.Node.InstanceInfo["image_source"])))
	m.Deployed = types.BoolValue(i.Deployed)

	var addresses []attr.Value
	for _, a := range hostaddr.Addresses(hostaddr.OfInstance(i.Node.NetworkData, i.Node.InstanceInfo)) {
		addresses = append(addresses, types.StringValue(a.IP.Addr().String()))
	}
	m.Addresses = types.ListValueMust(types.StringType, addresses)
}

// showImage takes the image from a node. A URL's secrets, which the API may hide, make no difference.
func (m *instanceModel) showImage(n client.Node) {
	image := cmp.Or(node.Text(n.InstanceInfo["image_name"]), node.Text(n.InstanceInfo["image_source"]))
	if n.ProvisionState == node.Available || n.ProvisionState == node.DeployFailed {
		image = "(none)"
	}
	if redact.URLSecrets(image) != redact.URLSecrets(m.Image.ValueString()) {
		m.Image = types.StringValue(image)
	}
}

// imported reports whether no apply has recorded the arguments yet, most of which the API does not return.
func (m *instanceModel) imported() bool { return m.Selector.IsNull() }
