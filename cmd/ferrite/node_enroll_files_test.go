// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
)

func TestEnrollFromAPipeWarnsAndChecksLikeTheAction(t *testing.T) {
	api, _ := conductorWithNodes(t, 0)
	enroll := func(input string, flags ...string) (stderr string, err error) {
		var out, errOut bytes.Buffer
		root := newRoot()
		root.SetIn(strings.NewReader(input))
		root.SetOut(&out)
		root.SetErr(&errOut)
		root.SetArgs(append([]string{"node", "enroll", "--file", "-", "--driver", "fake-hardware"}, flags...))
		err = root.ExecuteContext(t.Context())
		return errOut.String(), err
	}
	for _, flags := range [][]string{{"--dry-run"}, nil} {
		_, err := enroll(`[{"name": "n1"}, {"name": "n2", "deploy_interface": "iscsi"}]`, flags...)
		require.ErrorContains(t, err, `stdin:1: deploy_interface "iscsi" is not enabled`)
		stderr, err := enroll("name,properties.root_device.serial,extra.password\nn1,S1,hunter2\n", flags...)
		require.NoError(t, err)
		assert.Regexp(t, `^warning: stdin:2: extra.password seems to hold a secret`, stderr)
	}
	n, err := api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"root_device": map[string]any{"serial": "S1"}}, n.Properties)

	assert.Regexp(t, "^2\n.*root_device is the text", transcript("node set n1 properties.root_device=/dev/sdb"))
	assert.Regexp(t, "(?s)^0\n.*warning: extra.token seems", transcript(`node set n1 extra.token=x Properties.root_device={"name":"/dev/sdb"}`))
	n, err = api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"root_device": map[string]any{"name": "/dev/sdb"}}, n.Properties)

	assert.Regexp(t, "(?s)^0\n.*Ferrite reads extra.rack", transcript("node set n1 extra.rack=a extra.Rack=b Driver_Info.IPMI_Port=7"))
	n, err = api.GetNode(t.Context(), "n1")
	require.NoError(t, err)
	assert.Subset(t, n.Extra, map[string]any{"rack": "a", "Rack": "b"})
	assert.Contains(t, n.DriverInfo, "IPMI_Port")
}

func TestRepeatingAnEnrollmentAddsTheMachinesWithLateLeases(t *testing.T) {
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	const early, late = "0 3c:ec:ef:00:00:01 127.9.0.1 * *\n", "0 3c:ec:ef:00:00:02 127.9.0.2 * *\n"
	require.NoError(t, os.WriteFile("sheet.csv", []byte("Host,IPMI MAC,User,Password\nn1,3CECEF000001,a,b\nn2,3CECEF000002,a,b\n"), 0o600))
	require.NoError(t, os.WriteFile("leases", []byte(early), 0o600))
	const enroll = "node enroll --file sheet.csv --leases leases"

	assert.Contains(t, transcript(enroll+" --dry-run"), "n2 would fail: no lease for 3c:ec:ef:00:00:02\n1 new, 0 already")
	assert.Regexp(t, "(?s)^1\n.*enrolled: n1\n.*n2 failed: no lease for 3c:ec:ef:00:00:02", transcript(enroll))

	require.NoError(t, os.WriteFile("leases", []byte(early+late), 0o600))
	assert.Regexp(t, "(?ms)\\A0\n.*^enrolled: n2\n", transcript(enroll))
	n, err := api.GetNode(t.Context(), "n2")
	require.NoError(t, err)
	assert.Equal(t, "127.9.0.2", n.DriverInfo["ipmi_address"])

	assert.Regexp(t, "^2\n.*--leases: sheet.csv: line 1 is no lease", transcript("node enroll --file sheet.csv --leases sheet.csv"))
	assert.Regexp(t, "^2\n.*--leases needs --file or --update", transcript("node enroll n3 --bmc 127.9.0.3 --leases leases"))
}

func TestALeaseThatLeadsToAnotherMachineFailsItsRow(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 })
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	lease := func(bmc int) {
		require.NoError(t, os.WriteFile("leases", fmt.Appendf(nil, "0 3c:ec:ef:00:00:01 %s * *\n", bmcs.Addr(bmc).Addr()), 0o600))
	}
	sheet := fmt.Sprintf("name,bmc_mac,bmc_port,bmc_user,bmc_password\nn1,3CECEF000001,%d,admin,password\n", bmcs.Addr(0).Port())
	require.NoError(t, os.WriteFile("sheet.csv", []byte(sheet), 0o600))
	lease(0)
	succeeds(t, "node enroll --file sheet.csv --leases leases --wait")

	lease(1)
	assert.Regexp(t, `(?s)^1\n.*n1 failed: .*"SIM-0", but the BMC reports "SIM-1"`, updateWith(t, sheet, "--leases leases"))
	assert.True(t, readNode(t, api, "n1").Maintenance)

	lease(0)
	assert.Regexp(t, "(?s)^0\n.*changed: n1", updateWith(t, sheet, "--leases leases"), "the stranger's number is not expected")
}

func TestAnUpdateFollowsLeases(t *testing.T) {
	api, _ := conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	lease := func(hosts ...int) {
		var text []byte
		for i, host := range hosts {
			text = fmt.Appendf(text, "0 3c:ec:ef:00:00:0%d 127.9.0.%d * *\n", i+1, host)
		}
		require.NoError(t, os.WriteFile("leases", text, 0o600))
	}
	addresses := func() (all []any) {
		for _, name := range []string{"n1", "n2", "n3"} {
			n, err := api.GetNode(t.Context(), name)
			require.NoError(t, err)
			all = append(all, cmp.Or(n.DriverInfo["ipmi_address"], n.DriverInfo["redfish_address"]))
		}
		return all
	}
	const rows = "name,driver,bmc,bmc_mac,bmc_user,bmc_password\nn1,ipmi,,3CECEF000001,a,b\nn2,ipmi,DHCP,3CECEF000002,a,b\nn3,redfish,,3CECEF000003,a,b\n"
	const update = "node enroll --update sheet.csv --leases leases"
	require.NoError(t, os.WriteFile("sheet.csv", []byte(rows), 0o600))
	lease(1, 2, 3)
	require.Regexp(t, "^0\n", transcript("node enroll --file sheet.csv --leases leases"))
	require.Regexp(t, "^0\n", transcript("node set n3 bmc=http://127.9.0.3:8000/"))
	assert.Regexp(t, "(?s)^0\n.*nothing was written", transcript(update))

	lease(2, 1, 7)
	assert.Regexp(t, "(?s)^2\n.*--allow swap", transcript(update))
	assert.Regexp(t, "^0\n", transcript(update+" --allow swap"))
	assert.Equal(t, []any{"127.9.0.2", "127.9.0.1", "http://127.9.0.7:8000/"}, addresses())

	lease(4)
	assert.Regexp(t, "(?s)^0\n.*bmc stays: no lease for 3c:ec:ef:00:00:02", transcript(update))
	assert.Equal(t, []any{"127.9.0.4", "127.9.0.1", "http://127.9.0.7:8000/"}, addresses())
}
