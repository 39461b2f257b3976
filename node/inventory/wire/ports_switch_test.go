// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node/inventory"
)

func TestANewSwitchIDMustBeAMACAddressOrADatapathID(t *testing.T) {
	for _, id := range []string{"x", "", "Leaf-3", "0a:1b:2c:3d:4e", "0a-1b-2c-3d-4e-5f", "0a1b2c3d4e5f", "0a:1b:2c:3d:4e:5f\n"} {
		body := map[string]any{
			"address": "52:54:00:00:00:01", "node_uuid": "00000000-0000-4000-8000-000000000000",
			"local_link_connection": map[string]any{"switch_id": id, "port_id": "y"},
		}
		require.ErrorContains(t, Ports.Create(&inventory.Port{}, body, MaxMinor), "MAC address or OpenFlow datapath ID", "%q", id)
	}
}

func TestAPortWithAnOldSwitchIDCanBeChangedElsewhere(t *testing.T) {
	p := &inventory.Port{LocalLinkConnection: map[string]any{"switch_id": "Leaf-3", "port_id": "1"}}
	replace := func(value any, parts ...string) error {
		_, err := Ports.Patch(p, []Op{{Op: "replace", Parts: parts, Value: value}})
		return err
	}
	require.NoError(t, replace("uplink", "description"))
	require.NoError(t, replace("2", "local_link_connection", "port_id"))
	require.NoError(t, replace(map[string]any{"switch_id": "Leaf-3", "port_id": "3"}, "local_link_connection"))
	assert.Equal(t, map[string]any{"switch_id": "Leaf-3", "port_id": "3"}, p.LocalLinkConnection)
	require.ErrorContains(t, replace("Leaf-4", "local_link_connection", "switch_id"), "switch_info")
}
