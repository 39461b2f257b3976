// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestTheAddressOfAFailedTeardownStaysTaken(t *testing.T) {
	var failed Enrolled
	require.NoError(t, json.Unmarshal([]byte(`{"uuid": "f", "name": "failed", "power_state": "power on", "driver_internal_info":
		{"former_network_data": {"networks": [{"type": "ipv4", "ip_address": "192.0.2.77", "netmask": "255.255.255.0"}]}}}`), &failed))
	records := []Record{{Source: "line 1", Values: map[string]any{"name": "new", "bmc": "192.0.2.1", "mac": "52:54:00:00:00:01", "ip": "192.0.2.77/24"}}}
	ask := func() (ofEnroll, ofSet error) {
		all := []Enrolled{enrolled[0], failed}
		_, ofEnroll = Plan(records, defaults, all, drivers)
		_, _, ofSet = PatchAddresses([]AddressChange{{Node: &all[0], Values: map[string]any{"ip": "192.0.2.77/24"}}}, all, drivers, nil)
		return ofEnroll, ofSet
	}

	ofEnroll, ofSet := ask()
	require.ErrorContains(t, ofEnroll, "failed, whose system may still run")
	require.ErrorContains(t, ofSet, "failed, whose system may still run")

	failed.PowerState = node.PowerOff
	ofEnroll, ofSet = ask()
	require.NoError(t, ofEnroll)
	require.NoError(t, ofSet)
}
