// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	builtin "ferrite/cluster/conductor/drivers"
)

var (
	drivers  = builtin.Builtin().Catalog()
	defaults = map[string]any{"driver": "ipmi", "bmc_user": "admin", "bmc_password": "default"}
	enrolled = []Enrolled{{UUID: "u", Name: "old", Power: "ipmitool", DriverInfo: map[string]any{"ipmi_address": "192.0.2.9"}, MACs: []string{"52:54:00:00:00:09"}}}
)

func planFile(t *testing.T, name, text string) ([]*Machine, error) {
	t.Helper()
	name = filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
	records, err := Mapping{}.ReadFile(name)
	if err != nil {
		return nil, err
	}
	return Plan(records, defaults, enrolled, drivers)
}

var sameMachine = map[string]string{
	"plain.csv":  "name,bmc,password,mac,extra.rack\n# spare\n007,192.0.2.1,1e3,52:54:00:00:00:0a,a/7\n",
	"excel.csv":  "\uFEFFRack 7;;\r\n;;\r\nHostname;BMC Address;Password;MAC;Extra.rack;\r\n 007 ;192.0.2.1;1e3;52-54-00-00-00-0A;a/7;\r\n;;;\r\n",
	"vendor.csv": "Host Name;iDRAC IP;User Name;iLO Password;MAC 1;MAC 2;extra.rack\n007;192.0.2.1;admin;1e3;;52540000000A;a/7",
	"tabs.txt":   "mac\tuser\tname\tbmc\tpassword\textra.rack\n52540000000A\t\t007\t192.0.2.1\t1e3\ta/7",
	"short.yaml": "- name: 007\n  bmc: 192.0.2.1\n  password: 1e3\n  mac: [5254.0000.000a]\n  extra: {rack: a/7}\n---\n",
	"ironic.json": "{\n\t" + `"nodes": [{"name": "007", "driver_info": {"ipmi_address": "192.0.2.1", "ipmi_password": "1e3"},
		"ports": [{"address": "52:54:00:00:00:0a"}], "extra": {"rack": "a\/7"}}]}`,
}

func TestAllFormatsGiveTheSameRequests(t *testing.T) {
	for name, text := range sameMachine {
		machines, err := planFile(t, name, text)
		require.NoError(t, err, name)
		require.Len(t, machines, 1, name)
		assert.Equal(t, map[string]any{
			"name": "007", "driver": "ipmi", "extra": map[string]any{"rack": "a/7"},
			"driver_info": map[string]any{"ipmi_address": "192.0.2.1", "ipmi_username": "admin", "ipmi_password": "1e3"},
		}, machines[0].Body, name)
		assert.Equal(t, []map[string]any{{"address": "52:54:00:00:00:0a"}}, machines[0].Ports, name)
	}
}

func TestProblemsAreNamed(t *testing.T) {
	for _, row := range [][2]string{
		{"name,bmc\na,BMC1\nb,bmc1.", "f.csv:3: BMC bmc1:623 is also given for a (f.csv:2)"},
		{"name,bmc,driver\na,https://h/redfish/v1,redfish\nb,h:443,redfish", "BMC h:443 is also given"},
		{"name,bmc,mac\na,x,52:54:00:00:00:0a\nb,y,52-54-00-00-00-0A", "MAC 52:54:00:00:00:0a is also given"},
		{"name,bmc\na,x\na,y", "name a is also given"},
		{"name,bmc\na,192.0.2.9", "belongs to the enrolled node old"},
		{"name,bmc\nold,x", "name old belongs to"},
		{"name,bmc,mac\na,x,52:54:00:00:00:09", "belongs to the enrolled node old"},
		{"name,bmc,mac\na,x,5.254E+11", "wanted a MAC address"},
		{"name;bmc;mac\na;x;5,25401E+11", `"5,25401E+11", which a spreadsheet has rounded: format the column as text`},
		{"name;bmc;mac\na;x;52 54 00", `found "52" in "52 54 00"`},
		{"name,bmc\na,192.0.2.01", "leading zeros"},
		{"name,bmc\na,192.0.2.1:6230", "bmc_port"},
		{"name,bmc,room\na,x,1\nb,y,1", `f.csv:1: unknown column "room"`},
		{"name,bmc,Room,Notes\na,x,1,2", "map it to extra.notes\n" + `"Room" -> left out`},
		{"name,bmc,$(id)\na,x,1", `"$(id)" -> left out: to keep it as a note that every reader sees, map it to extra.id`},
		{"Hall B\n\nname;bmc;room\na;x;\nb;y;1", `f.csv:3: unknown column "room"`},
		{"name,bmc,password\na,x,******", "masked"},
		{"name,bmc,password\na,x,pass,word", "no heading"},
		{"name,bmc\na b,x", "invalid name"},
		{"name,bmc\na,", "address is missing"},
		{"name,bmc,Room,iDRAC MAC,Notes\na,x,1,2,\nb,y,,,3\nc,z", `f.csv:1: unknown columns "notes","room"`},
		{"name,mac,MAC", "like mac1 and mac2"},
		{"PK\x03\x04\x14\x00", "found a workbook"},
		{"\xd0\xcf\x11\xe0\xa1\xb1", "found a workbook"},
		{"name,hostname", "twice"},
		{"name,bmc", "found 0"},
		{"a,x", "wanted a CSV header"},
	} {
		_, err := planFile(t, "f.csv", row[0])
		require.ErrorContains(t, err, row[1])
	}
}

func TestEachMACColumnGivesAPort(t *testing.T) {
	for name, text := range map[string]string{
		"f.csv":  "name,bmc,MAC Address 1,NIC2 MAC\na,x,525400000001,525400000002",
		"f.yaml": "- {name: a, bmc: x, mac1: 525400000001, mac2: 525400000002}",
	} {
		machines, err := planFile(t, name, text)
		require.NoError(t, err, name)
		assert.Equal(t, []map[string]any{{"address": "52:54:00:00:00:01"}, {"address": "52:54:00:00:00:02"}}, machines[0].Ports, name)
	}
}

func FuzzParsers(f *testing.F) {
	for _, text := range sameMachine {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		for _, name := range []string{"f.csv", "f.yaml"} {
			records, _ := Mapping{}.records(name, text)
			if machines, err := Plan(records, defaults, enrolled, drivers); err == nil {
				require.Len(t, machines, len(records))
			}
		}
	})
}

func TestAnIPv6AddressInBracketsIsNoRange(t *testing.T) {
	records, err := FromRanges([]string{"a", "b"}, "https://[2001:db8::1]:8443,https://[2001:db8::2]")
	require.NoError(t, err)
	assert.Equal(t, "https://[2001:db8::1]:8443", records[0].Values["bmc"])
	assert.Equal(t, "https://[2001:db8::2]", records[1].Values["bmc"])
}

func TestAnEnrollmentNamesTheNodeWithTheHostByAnotherProtocol(t *testing.T) { // I6
	machines, err := planFile(t, "f.csv", "name,driver,bmc,bmc_port\n"+
		"again,redfish,https://192.0.2.9,\nneighbour,ipmi,192.0.2.9,6231\nother,redfish,https://192.0.2.10,\nold,ipmi,192.0.2.9,\n")
	require.NoError(t, err)

	warnings := Warnings(machines)
	require.Len(t, warnings, 2)
	assert.Contains(t, warnings[0], "node old has the host 192.0.2.9 in ipmi_address")
	assert.Contains(t, warnings[1], "node again has the host 192.0.2.9 in redfish_address", "it is in the same file")
	assert.NotEmpty(t, machines[0].Warnings)
}
