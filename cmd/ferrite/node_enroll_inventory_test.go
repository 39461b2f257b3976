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
	"ferrite/internal/testkit/slow"
)

func TestACSVExportIsEnrolledUnchanged(t *testing.T) {
	slow.Costly(t)
	conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("in.yaml", []byte(`
a1: {Mgmt: 127.1.0.1, bmc_port: 16230, user: root, mac: ["52:54:00:00:00:02", "52:54:00:00:00:01"], ip: 192.0.2.7/24 2001:db8::7/64, traits: [CUSTOM_GPU],
     description: "=1+1", properties: {cpus: 64, root_device: {serial: "007"}}, automated_clean: false, maintenance_reason: fan, shelf: 3}
b2: {Mgmt: "https://127.1.0.2:18443", driver: Redfish, ports: [{address: "52:54:00:00:00:03", pxe_enabled: false}], in_use: database}
c3: {driver: fake-hardware, network_data: {links: []}, extra: {a.b: " x\ny"}}
`), 0o600))
	const enroll = "node enroll --set bmc_password=hunter2 -f "
	const state = "node list --sort name -o json --fields uuid,name,driver,driver_info,properties,extra,network_data,traits,description,automated_clean,maintenance_reason,retired"
	require.Regexp(t, "^0\n", transcript(enroll+"in.yaml --column Mgmt=bmc --ignore-other-columns --set gateway=192.0.2.1"))
	before := transcript(state)
	_, file, notes := ferrite("node", "list", "--sort", "name", "-o", "csv")
	assert.Regexp(t, `\na1,127.1.0.1,16230,root,.*,192.0.2.7/24 2001:db8::7/64,192.0.2.1,52:54:00:00:00:02,.*CUSTOM_GPU.*,'=1\+1,.*,fan,`, file)
	assert.NotRegexp(t, `hunter2|\*|password`, file)
	assert.Contains(t, notes, "driver_info.ipmi_password")
	assert.Contains(t, transcript("node list a1 -o ansible"), `ansible_host: "192.0.2.7"`)
	assert.Regexp(t, `^0\n\{.*"ansible_host":"192.0.2.7".*\}\s*$`, transcript("node list a1 -o ansible-json"), "no note follows")
	assert.Equal(t, "0\nname,description\na1,'=1+1\n", transcript("node list a1 -o csv --fields name,description"))
	require.NoError(t, os.WriteFile("out.csv", []byte(file), 0o600))
	assert.Equal(t, "0\nalready enrolled: a1,c3\nalready enrolled, not verified (in use): b2\n", transcript("node enroll -f out.csv"))

	conductorWithNodes(t, 0)
	assert.Regexp(t, "^2\n.*password is missing", transcript("node enroll -f out.csv"))
	require.Regexp(t, "^0\n", transcript(enroll+"out.csv"))
	assert.Equal(t, before, transcript(state))
	assert.Equal(t, "0\n"+file+notes, transcript("node list -o csv"))

	assert.Regexp(t, "^2\n.*also the address of the enrolled node a1", transcript("node set b2 ip=192.0.2.7/24"))
	assert.Regexp(t, "^2\n.*says more than ip", transcript("node set c3 ip=192.0.2.9/24"))
	assert.Equal(t, "0\nchanged: a1\n", transcript("node set a1 ip=192.0.2.8/24 dns=192.0.2.53"))
	assert.Contains(t, transcript("node list a1 -o csv"), ",192.0.2.8/24,192.0.2.1,192.0.2.53,52:54:00:00:00:02,")
	assert.Equal(t, "0\nchanged: a1\n", transcript("node set a1 --unset ip"))
	assert.Regexp(t, "^2\n.*several network cards", transcript("node set a1 ip=192.0.2.8/24"))
}

func TestAMachineInUseIsNotErasedUntilItIsReleased(t *testing.T) {
	bmcs := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 2 })
	conductorWithNodes(t, 0)
	t.Chdir(t.TempDir())
	const machines = `[{"system_id": "a", "hostname": "n1", "power_type": "ipmi", "status_name": "Ready"},
		{"system_id": "b", "hostname": "n2", "power_type": "ipmi", "status_name": "Deployed"}]`
	require.NoError(t, os.WriteFile("maas.json", []byte(machines), 0o600))
	assert.Regexp(t, `(?s)^0\n.*\(no BMC address\): n1.*machines power-parameters`, transcript("node enroll -f maas.json --wait"))

	const power = `{"power_address": "%s", "power_user": "admin", "power_pass": "password"}`
	require.NoError(t, os.WriteFile("maas.json", fmt.Appendf(nil, machines+`{"a": `+power+`, "b": `+power+`}`, bmcs.Addr(0), bmcs.Addr(1)), 0o600))
	assert.Regexp(t, `^0\nalready enrolled, not verified \(in use\): n2\nmanageable: n1\n`, transcript("node enroll -f maas.json --wait"))

	require.Regexp(t, "^0\n", transcript("node provision manage n2 --wait"))
	assert.Regexp(t, "(?s)^1\n.*retired", transcript("node provision provide n2 --wait --yes"))
	require.Regexp(t, "^0\n", transcript("node set n2 retired=false maintenance=false deploy_interface=fake"))
	require.Regexp(t, "^0\n", transcript("node provision provide n2 --wait --yes"))
	assert.Regexp(t, "(?s)^0\n.*n2: the file says in use.*--allow mark", transcript("node enroll -f maas.json"))
	assert.Regexp(t, "(?s)^0\n.*the enrolled node is retired", transcript("node enroll -f maas.json --allow mark"))
	for _, change := range []string{"retired_reason=no maintenance=false", "--unset retired_reason"} {
		require.Regexp(t, "^0\n", transcript("node set n2 "+change))
		assert.Regexp(t, "(?s)^1\n.*was in use", transcript("node clean n2 --step deploy.erase_devices --yes"), change)
		assert.Regexp(t, "in_use.*\nn2,.*,yes,", transcript("node list n2 -o csv"), change)
	}
	require.Regexp(t, "^0\n", transcript("node set n2 retired=false"))
	assert.NotContains(t, transcript("node list n2 -o csv"), "in_use")
	require.Regexp(t, "^0\n", transcript("node provision provide n2 --wait --yes"))
	require.Regexp(t, "^0\n", transcript("node provision deploy n2 --wait --yes"))
	assert.Regexp(t, "in_use.*\nn2,.*,active,", transcript("node list n2 -o csv"))
}
