// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func planLeased(t *testing.T, sheet string) ([]*Machine, error) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "leases")
	const leases = "0 3c:ec:ef:00:00:01 192.0.2.1 * *\n0 3c:ec:ef:00:00:02 192.0.2.2 * *\n0 3c:ec:ef:00:00:09 192.0.2.9 * *\n"
	require.NoError(t, os.WriteFile(file, []byte(leases), 0o600))
	records, err := Mapping{}.Read("f.csv", strings.NewReader(sheet))
	require.NoError(t, err)
	if err := UseLeases(records, file); err != nil {
		return nil, err
	}
	return Plan(records, defaults, enrolled, drivers)
}

func TestTheHeadingsOfABMCsMACAddress(t *testing.T) {
	for _, heading := range []string{
		"bmc_mac", "BMC MAC", "IPMI MAC", "iDRAC9 MAC Address", "iLO MAC Addr.", "XCC-MAC", "BMCMAC", "MAC Address (BMC)", "IPMI LAN MAC", "BMC MAC 1",
	} {
		machines, err := planLeased(t, "name,"+heading+"\na,3CECEF000001")
		require.NoError(t, err, heading)
		assert.Equal(t, "192.0.2.1:623", machines[0].BMC, heading)
		assert.Empty(t, machines[0].Ports, heading)

		machines, err = planFile(t, "f.csv", "name,bmc,"+heading+"\na,192.0.2.7,3CECEF000001")
		require.NoError(t, err, heading)
		assert.Len(t, machines[0].Body["driver_info"], 3, "without leases, %s is stored nowhere", heading)
	}

	_, err := planFile(t, "f.csv", "name,Mgmt MAC\na,3CECEF000001")
	require.ErrorContains(t, err, `"Mgmt MAC" -> bmc_mac`)
	_, err = planFile(t, "f.csv", "name,IPMI MAC Label\na,x")
	require.ErrorContains(t, err, `"IPMI MAC Label" -> left out`)
	_, err = planFile(t, "f.csv", "name,IPMI MAC\na,3CECEF000001")
	require.ErrorContains(t, err, "or --leases")
	_, err = planLeased(t, "name,MAC\na,3CECEF000001")
	require.ErrorContains(t, err, "--column HEADING=bmc_mac")
}

func TestALeasedRedfishAddressTakesThePort(t *testing.T) {
	machines, err := planLeased(t, "name,driver,bmc_port,bmc_mac\na,redfish,8443,3CECEF000001")
	require.NoError(t, err)
	assert.Equal(t, "192.0.2.1:8443", machines[0].BMC)
}

func TestARowWithoutAUsableLeaseFailsAlone(t *testing.T) {
	for row, want := range map[string]string{
		"b,,3CECEF000002,":             "192.0.2.2:623",
		"b,DHCP,n/a,3CECEF000002":      "192.0.2.2:623",
		"b,,3CECEF000003,3CECEF000002": "192.0.2.2:623",
		"b,192.0.2.7,3CECEF000002,":    "192.0.2.7:623",
		"old,,3CECEF000009,":           "192.0.2.9:623",
		"b,,3CECEF000003,":             "no lease for 3c:ec:ef:00:00:03",
		"old,,3CECEF000003,":           "no lease for 3c:ec:ef:00:00:03",
		"b,,3CECEF000002,3CECEF000009": "2 leases for",
		"b,,,":                         "neither bmc nor bmc_mac",
		"b,,hunter2,":                  "idrac_mac is no MAC address",
		"old,,3CECEF000002,":           "its lease leads to 192.0.2.2:623, but its node has the BMC 192.0.2.9:623",
		"b,,3CECEF000009,":             "its lease leads to 192.0.2.9:623, the BMC of the node old",
	} {
		machines, err := planLeased(t, "name,bmc,iDRAC MAC,iLO MAC\na,,3CECEF000001,\n"+row)
		require.NoError(t, err, row)
		require.Len(t, machines, 2, row)
		require.NoError(t, machines[0].Refusal, row)
		if strings.HasSuffix(want, ":623") && !strings.Contains(want, " ") {
			require.NoError(t, machines[1].Refusal, row)
			assert.Equal(t, want, machines[1].BMC, row)
			continue
		}
		require.ErrorContains(t, machines[1].Refusal, want, row)
		assert.NotContains(t, machines[1].Refusal.Error(), "hunter2")
	}

	_, err := planLeased(t, "name,bmc_mac\na,3CECEF000001\nb,3c:ec:ef:00:00:01")
	require.ErrorContains(t, err, "BMC 192.0.2.1:623 is also given for a")
}
