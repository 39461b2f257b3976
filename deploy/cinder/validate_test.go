// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cinder

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simcloud"
	"ferrite/node"
	"ferrite/node/inventory"
)

func TestValidateNamesWhatIsMissing(t *testing.T) {
	connect := func(r *rig, kinds ...string) {
		for _, kind := range kinds {
			r.records.Connectors = append(r.records.Connectors, &inventory.VolumeConnector{Type: kind, ConnectorID: kind})
		}
	}
	for want, change := range map[string]func(*rig){
		"wanted ipxe or http-ipxe":                         func(r *rig) { r.n.Interfaces["boot"] = "redfish-virtual-media" },
		"one wwnn for each wwpn":                           func(r *rig) { connect(r, "wwpn") },
		"iscsi_boot: wanted a volume connector":            func(r *rig) { r.records.Connectors = nil },
		"fibre_channel_boot: wanted volume connectors":     func(r *rig) { r.n.Properties["capabilities"] = "fibre_channel_boot:yes" },
		"wanted iscsi_boot:true":                           func(r *rig) { r.n.Properties["capabilities"] = "iscsi_boot:false" },
		"wanted fibre_channel_boot:true":                   func(r *rig) { connect(r, "wwpn", "wwnn"); r.records.Targets[0].VolumeType = "fibre_channel" },
		"has type fibre_channel: wanted volume connectors": func(r *rig) { r.target(simcloud.Volume{Type: "fibre_channel"}) },
		`unknown type "rbd"`:                               func(r *rig) { r.target(simcloud.Volume{Type: "rbd"}) },
		"wanted the UUID of a Cinder volume":               func(r *rig) { r.records.Targets[0].VolumeID = "../types" },
		"disable_power_off":                                func(r *rig) { r.n.DisablePowerOff = true },
		"set boot_listen":                                  func(r *rig) { r.driver.servesBoot = false },
		"has no port":                                      func(r *rig) { r.records.Ports = nil },
	} {
		onRig(t, func(r *rig) {
			r.target(simcloud.Volume{})
			require.NoError(r.t, r.driver.checkFlow(r.n, "", r.records))
			change(r)
			require.ErrorContains(r.t, r.driver.checkFlow(r.n, "", r.records), want)
			require.ErrorContains(r.t, r.driver.checkFlow(r.n, "deploy", r.records), want)
			require.NoError(r.t, r.driver.checkFlow(r.n, "clean", r.records))
		})
	}
}

func TestAnImageTakesPrecedenceOverARootVolume(t *testing.T) {
	onRig(t, func(r *rig) {
		r.target(simcloud.Volume{})
		require.Equal(r.t, node.VolumeISCSI, describeVolumes(r.n, r.records).Root)
		r.n.InstanceInfo = object{"image_source": "http://127.0.0.1/image"}
		require.Empty(r.t, describeVolumes(r.n, r.records).Root)
	})
}

func TestWithoutAnAccountNoDriverServesTheInterface(t *testing.T) {
	require.Nil(t, Describe(&Config{}, nil).Interfaces[0].Skills)
}

func TestAnImageIsNotWrittenBesideAFibreChannelVolumeWithoutHints(t *testing.T) {
	onRig(t, func(r *rig) {
		r.records.Connectors = append(r.records.Connectors, &inventory.VolumeConnector{Type: "wwpn"}, &inventory.VolumeConnector{Type: "wwnn"})
		r.target(simcloud.Volume{})
		r.target(simcloud.Volume{Type: "fibre_channel"})
		check := func() error { return r.driver.checkFlow(r.n, "deploy", r.records) }
		require.NoError(r.t, check(), "an instance on a volume needs no image")

		r.n.InstanceInfo = object{"image_source": "http://127.0.0.1/image"}
		require.ErrorContains(r.t, check(), "wanted root_device")
		r.n.Interfaces["deploy"] = "ramdisk"
		require.NoError(r.t, check())
		r.n.Interfaces["deploy"] = "direct"
		for _, info := range []object{r.n.Properties, r.n.InstanceInfo} {
			info["root_device"] = object{"serial": "local"}
			require.NoError(r.t, check())
			info["root_device"] = object{}
			require.Error(r.t, check())
		}
	})
}
