// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
)

func TestNodeSetAndDelete(t *testing.T) {
	api, _ := conductorWithNodes(t, 3)
	for _, row := range [][2]string{
		{"set n[1-2] resource_class=gpu extra.a/b=007 extra.old=x properties.cpus:=64", `^0\nchanged: n\[1-2\]\n$`},
		{"set --select resource_class=gpu --unset extra.old --wave-size 1", `^0\nchanged: n\[1-2\]\n`},
		{"set n1 extra.only=x", "^0\n"},
		{"set n[1-3] --unset extra.only --unset properties.capabilities --unset driver_info.ipmi_password", `^0\nchanged: n\[1-3\]\n$`},
		{"set n[1-3] --unset extra.only --unset instance_info.traits --wave-size 3", `^0\nchanged: n\[1-3\]\n`},
		{"set n1 extra.dry=x --dry-run", "^0\nwould be accepted: n1\n$"},
		{"set n1 extra.note=two words", "^2\n.*quote a value with spaces"},
		{"set description=xargs n1 n2", `^0\nchanged: n\[1-2\]\n$`},
		{"set n1 extra.a.b=c", "^2\n.*extra.NAME:=JSON"},
		{"set n1", "^2\n.*no change is given"},
		{"set extra.a=b", "^2\n.*no node is named"},
		{"set n1 rack=7", `^2\n.*unknown key "rack"`},
		{"set n1 extra.a:=b", "^2\n.*wanted JSON"},
		{"set n[1-2] name=x", "^2\n.*wanted one node, found 2"},
		{"set n1 bmc_user=x", "^2\n.*has no BMC"},
		{"set n9 bmc_user=x", "^1\n.*there is no n9"},
		{"delete n2", "^2\n.*--yes"},
		{"delete n2 --dry-run", "^0\nwould be accepted: n2\n$"},
		{"delete n[2-4] --yes", `(?s)^1\ndeleted: n\[2-3\]\n.*there is no n4`},
		{"timeline n1 --since 1d12h", "^0\n"},
		{"timeline n1 --since yesterday", "^2\n.*wanted a duration"},
	} {
		assert.Regexp(t, row[1], transcript("node "+row[0]), row[0])
	}
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"a/b": "007"}, n.Extra)
	assert.Equal(t, map[string]any{"cpus": 64.0}, n.Properties)
}

func TestNodeSetChangesTheLogin(t *testing.T) {
	bmc := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 }).Addr(0)
	conductorWithNodes(t, 1)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("pw", []byte("password\r\n"), 0o600))
	transcript(fmt.Sprintf("node enroll m --bmc %s --set bmc_port=%d --bmc-user root --set bmc_password=typo", bmc.Addr(), bmc.Port()))
	assert.Regexp(t, "^2\n.*found fake, ipmitool", transcript("node set m,n1 --bmc-user admin"))
	assert.Equal(t, "0\nchanged: m\n", transcript("node set m --bmc-user admin --bmc-password-file pw"))
	assert.Regexp(t, "^0\nmanageable: m\n", transcript("node provision manage m --wait"))
}

func TestNodeSetSaysThatItHasStoredARefusedLogin(t *testing.T) {
	fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 1 })
	bmc := fleet.Addr(0)
	conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("pw", []byte("another typo\n"), 0o600))
	transcript(fmt.Sprintf("node enroll m --bmc %s --set bmc_port=%d --bmc-user admin --set bmc_password=password --wait", bmc.Addr(), bmc.Port()))
	transcript("node maintenance on m --reason board")
	fleet.BMC(0).SetPassword("by hand")
	assert.Regexp(t, "(?s)^0\n.*m: The BMC has refused the new login, which is stored", transcript("node set m --bmc-password-file pw"))
}

func TestNodeSetGivesAMixedRackOneLogin(t *testing.T) {
	api, _ := conductorWithNodes(t, 1)
	succeeds(t, "node enroll ipmi --bmc 127.0.0.1 --bmc-user root --set bmc_password=x")
	succeeds(t, "node enroll redfish --driver redfish --bmc 127.0.0.2 --bmc-user root --set bmc_password=x")

	assert.Regexp(t, "^2\n.*--select driver=ipmi", transcript("node set ipmi redfish --bmc-user job --detach"))
	assert.Regexp(t, "^0\nchanged: ipmi\n", transcript("node set --select driver=ipmi --bmc-user job --wave-size 1"))
	assert.Equal(t, "0\nchanged: ipmi,redfish\n", transcript("node set ipmi redfish --bmc-user admin"))
	succeeds(t, "node set ipmi redfish --bmc-user dry --dry-run")

	for name, other := range map[string]string{"ipmi": "redfish", "redfish": "ipmi"} {
		n, err := api.GetNode(t.Context(), name)
		require.NoError(t, err)
		assert.Equal(t, "admin", n.DriverInfo[name+"_username"])
		assert.NotContains(t, n.DriverInfo, other+"_username")
	}
}
