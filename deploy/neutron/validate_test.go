// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package neutron

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
	"ferrite/node"
)

func TestFlowsThatMustFailAreRefusedWithoutACall(t *testing.T) {
	for _, c := range []struct {
		iface, flow string
		change      func(*rig)
		want        string // "" = it may begin
	}{
		{"flat", "deploy", func(r *rig) { r.cfg.Provisioning = "" }, ""},
		{"neutron", "", func(r *rig) { r.cfg.Provisioning = "" }, "set neutron.provisioning_network"},
		{"flat", "clean", func(r *rig) { r.cfg.Cleaning = "" }, "set neutron.cleaning_network"},
		{"neutron", "inspect", func(r *rig) { r.cfg.Inspection = "" }, ""},
		{"neutron", "inspect", func(r *rig) { r.records.Ports = nil }, ""},
		{"neutron", "deploy", func(r *rig) { r.records.Ports[0].InternalInfo = nil }, "has no VIF"},
		{"flat", "rescue", func(r *rig) { r.records.Ports[0].InternalInfo = nil }, "has no VIF"},
		{"neutron", "deploy", func(r *rig) { r.records.Ports[0].LocalLinkConnection = nil }, "local_link_connection"},
		{"flat", "", func(r *rig) { r.addCard().IsSmartNIC = true }, "Smart NIC"},
		{"neutron", "service", func(r *rig) { r.node.DisablePowerOff = true }, "allow_disabling_power_off"},
		{"neutron", "service", func(r *rig) { r.node.DisablePowerOff, r.cfg.AllowStaysOn = true, true }, ""},
		{"neutron", "rescue", func(r *rig) { r.node.DriverInfo = map[string]any{"rescuing_network": 5.0} }, "wanted a network's name"},
		{"flat", "deploy", func(r *rig) { r.node.DriverInfo = map[string]any{"fail_on_binding_failure": "maybe"} }, "wanted true or false"},
		{"flat", "deploy", func(r *rig) { r.cfg.DHCP.BootURL = "http://[::]:6386" }, "boot_url is empty or a wildcard"},
		{"flat", "deploy", func(r *rig) { r.cfg.DHCP.BootURL = "" }, "boot_url is empty"},
		{"flat", "clean", func(r *rig) { r.cfg.DHCP.BootURL = "http://boot.example" }, "pxe.tftp_server is empty"},
	} {
		inCloud(t, c.iface, func(r *rig) {
			r.attach("tenant")
			c.change(r)
			if err := r.driver.checkFlow(r.node, c.flow, r.records); c.want == "" {
				require.NoError(r, err, c.flow)
			} else {
				require.ErrorContains(r, err, c.want)
			}
			require.Zero(r, r.cloud.Count(""))
		})
	}
}

func TestWithoutAnAccountNoInterfaceAddsParts(t *testing.T) {
	d := Describe(&Config{})
	require.Equal(t, &node.Skills{Kinds: []string{"network"}, VIFs: true}, d.Interfaces[0].Skills)
	require.Nil(t, d.Interfaces[1].Skills)
	require.True(t, d.Interfaces[1].OptIn) // L4
}

func TestCheckNamesWhatAFlowWouldMiss(t *testing.T) {
	inCloud(t, "neutron", func(r *rig) {
		failed := func() map[string]string {
			all := map[string]string{}
			for _, f := range Check(r.Context(), *r.cfg) {
				if f.Err != nil {
					all[f.Subject] = f.Err.Error()
				}
			}
			return all
		}
		require.Empty(r, failed())
		r.addNetwork(simcloud.Network{Name: "bare", Subnets: []simcloud.Subnet{}})
		r.cfg.Cleaning, r.cfg.Rescuing, r.cfg.ServicingGroups = "missing", "bare", []string{nodeID}
		got := failed()
		require.Len(r, got, 3)
		require.Contains(r, got["neutron.cleaning_network"], "has no network")
		require.Contains(r, got["neutron.rescuing_network"], "has no subnet")
		require.Contains(r, got["neutron.servicing_network"], "404")
		r.cfg.Account.User, r.cfg.Account.Project = "other", "other"
		require.Contains(r, failed()["account"], "wanted admin")
		require.Zero(r, r.writes())
	})
}
