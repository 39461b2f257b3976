// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package driverswitch_test

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/conductor/drivers"
	"ferrite/httpapi/internal/ops/driverswitch"
	"ferrite/node"
)

type builtin struct{}

func (builtin) Types() []node.HardwareType            { return drivers.Skills().Types }
func (builtin) Drivers() node.Drivers                 { return drivers.Skills().Drivers }
func (builtin) Offered(node.HardwareType) node.Policy { return drivers.Builtin().Policy() }

// toDriver returns a node with default interfaces and a driver_info like "a=b c=d", and a patch of its driver alone.
func toDriver(from, to, info string) (*node.Node, node.UpdateNode) {
	policy := drivers.Builtin().Policy()
	h, _ := policy.Types.Find(from)
	n := &node.Node{Driver: from, Interfaces: map[string]string{}, DriverInfo: map[string]any{}}
	for _, kind := range node.InterfaceKinds {
		n.Interfaces[kind] = policy.Default(h, kind)
	}
	for _, pair := range strings.Fields(info) {
		key, value, _ := strings.Cut(pair, "=")
		n.DriverInfo[key] = value
	}

	want := n.Clone()
	want.Driver = to
	return n, node.UpdateNode{Want: want, Changed: []string{"driver"}}
}

func TestOnlyAHostThatStandsForOneMachineIsKept(t *testing.T) {
	for _, c := range []struct{ from, to, info, address string }{
		{"ipmi", "redfish", "ipmi_address=bmc7.example ipmi_port=623", "https://bmc7.example"},
		{"ipmi", "redfish", "ipmi_address=2001:db8::7", "https://[2001:db8::7]"},
		{"ipmi", "redfish", "ipmi_address=a ipmi_port=6230 redfish_address=b", "b"},
		{"ipmi", "redfish", "ipmi_address=a ipmi_port=6230", ""},
		{"ipmi", "redfish", "ipmi_address=a ipmi_bridging=single ipmi_target_channel=7 ipmi_target_address=130", ""},
		{"ipmi", "redfish", "", ""},
		{"redfish", "ipmi", "redfish_address=https://a/ redfish_system_id=/redfish/v1/Systems/1", "a"},
		{"redfish", "ipmi", "redfish_address=https://a redfish_system_id=/redfish/v1/Systems/2", ""},
	} {
		n, m := toDriver(c.from, c.to, c.info)
		m, err := driverswitch.Complete(builtin{}, n, m)
		if c.address == "" {
			require.ErrorContains(t, err, "bmc=ADDRESS", c.info)
			continue
		}
		require.NoError(t, err, c.info)
		assert.Equal(t, c.address, m.Want.DriverInfo[c.to+"_address"])
	}
}

func TestChoicesOutlastTheDriver(t *testing.T) {
	n, m := toDriver("ipmi", "redfish", "ipmi_address=a ipmi_username=old ipmi_password=secret redfish_username=new")
	chosen := map[string]string{"inspect": "agent", "console": "ipmitool-socat", "management": "noop", "vendor": "no-vendor", "boot": "pxe"}
	maps.Copy(m.Want.Interfaces, chosen)
	m.Changed = append(m.Changed, "raid_interface")

	m, err := driverswitch.Complete(builtin{}, n, m)
	require.NoError(t, err)
	assert.Subset(t, m.Want.Interfaces, chosen)
	assert.Subset(t, m.Want.Interfaces, map[string]string{"power": "redfish", "bios": "redfish", "firmware": "redfish", "raid": "no-raid"})
	assert.Subset(t, m.Want.DriverInfo, map[string]any{"redfish_username": "new", "redfish_password": "secret", "ipmi_password": "secret"})
	assert.NotContains(t, m.Changed, "deploy_interface", "naming a stand-in would choose it (F5)")
	assert.Equal(t, "ipmitool", n.Interfaces["power"])
	assert.NotContains(t, n.DriverInfo, "redfish_password")
}

func TestOtherPatchesStayAsTheyAre(t *testing.T) {
	for name, change := range map[string]func(*node.UpdateNode){
		"reset":       func(m *node.UpdateNode) { m.ResetInterfaces = true },
		"same driver": func(m *node.UpdateNode) { m.Want.Driver = "ipmi" },
		"fake":        func(m *node.UpdateNode) { m.Want.Driver = "fake-hardware" },
		"no BMC":      func(m *node.UpdateNode) { m.Want.Driver = "manual-management" },
		"unknown":     func(m *node.UpdateNode) { m.Want.Driver = "ilo" },
		"complete": func(m *node.UpdateNode) {
			maps.Copy(m.Want.Interfaces, map[string]string{"power": "redfish", "management": "", "vendor": ""})
			m.Changed = append(m.Changed, "power_interface", "management_interface", "vendor_interface")
		},
	} {
		n, m := toDriver("ipmi", "redfish", "ipmi_address=a")
		change(&m)
		got, err := driverswitch.Complete(builtin{}, n, m)
		require.NoError(t, err, name)
		assert.Equal(t, m, got, name)
	}
}
