// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"
)

// planMapped plans a file with pairs like "Mgmt=bmc", and without its other columns.
func planMapped(text string, pairs ...string) ([]*Machine, error) {
	mapping := Mapping{IgnoreOthers: true}
	for _, pair := range pairs {
		heading, field, _ := strings.Cut(pair, "=")
		if err := mapping.Map(heading, field); err != nil {
			return nil, err
		}
	}
	records, err := mapping.Read("f", strings.NewReader(text))
	if err != nil {
		return nil, err
	}
	return Plan(records, defaults, enrolled, drivers)
}

func TestHeadingsAreMappedInEveryFormat(t *testing.T) {
	for _, text := range []string{
		"Hall B\nRechner;Mgmt IP;Code;Name;Rack;Driver;Note;Note;power_state\n7;192.0.2.1;1234;Kim;r1;IPMI;a;b;on\n",
		"- {Rechner: 7, mgmt_ip: 192.0.2.1, code: 1234, name: Kim, rack: r1, driver: IPMI, note: a, power_state: on}",
	} {
		machines, err := planMapped(text, "rechner=name", "Mgmt IP=bmc", "Code=password", "Name=extra.contact")
		require.NoError(t, err, text)
		assert.JSONEq(t, `[{"name": "7", "driver": "ipmi", "extra": {"contact": "Kim", "rack": "r1"},
			"driver_info": {"ipmi_address": "192.0.2.1", "ipmi_username": "admin", "ipmi_password": "1234"}}]`, summary(t, machines))
		assert.Equal(t, []string{`f: these columns were left out: "note","power_state"`}, Warnings(machines))
	}
}

func TestAMappingAppliesToTheInventoriesOfOtherTools(t *testing.T) {
	machines, err := planMapped(sample(t, "maas.json"), "fqdn=name", "in_use=")
	require.NoError(t, err)
	assert.Equal(t, "db1.example", machines[0].Name)
	assert.Empty(t, machines[0].Unverified())

	machines, err = planMapped(sample(t, "netbox.csv"), "Status=extra.status", "OOB IP=bmc")
	require.NoError(t, err)
	assert.Equal(t, []string{"Active in NetBox", ""}, []string{machines[0].InUse, machines[1].InUse})
}

func TestAWrongMappingIsNamed(t *testing.T) {
	for pairs, want := range map[string]string{
		"Mgnt=bmc":          `the mapped heading "mgnt" is not in the file, which has "mgmt","name"`,
		"Mgmt=bnc":          `is mapped to "bnc"`,
		"Mgmt=bmc,mgmt=ip":  "mapped twice",
		"Mgmt=bmc,Name=bmc": "two headings",
		"Mgmt=name":         `the column "name" twice`,
	} {
		_, err := planMapped("Name,Mgmt\na1,192.0.2.1\n", strings.Split(pairs, ",")...)
		require.ErrorContains(t, err, want)
	}
}

func TestASheetWhoseOtherColumnsAreLeftOutGetsNoVLANUnasked(t *testing.T) {
	const text = "name,bmc,mac,VLAN,ADMIN_MAC\na1,192.0.2.1,52:54:00:00:00:01,7,52:54:00:00:00:02\n"
	machines, err := planMapped(text)
	require.NoError(t, err)
	assert.Nil(t, machines[0].Body["network_data"])
	assert.Regexp(t, `"admin_mac" was left out: if it means mac2.*"vlan" was left out: if it means vlan`, strings.Join(Warnings(machines), " "))

	machines, err = planMapped(text, "VLAN=vlan")
	require.NoError(t, err)
	assert.Equal(t, 7, machines[0].Link.VLAN)
}

func TestAReportIsEnrolledWithoutItsReadOnlyColumns(t *testing.T) {
	machines, err := planFile(t, "f.csv", "name,bmc,model,state,firmware.bios,Service Tag\na1,x,C100,available,2.1,S1\nb2,y,,active,,N/A\n")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"serial": "S1"}, machines[0].Body["extra"])
	assert.Equal(t, []string{"", "S1", "active", ""}, []string{machines[0].InUse, machines[0].Serial, machines[1].InUse, machines[1].Serial})
	assert.Contains(t, strings.Join(Warnings(machines), " "), "the column model is read-only")
}

func TestAnIPThatCannotWorkIsRefused(t *testing.T) {
	const first = "name,bmc,mac,IP Address,Netmask,ip_mac\na1,192.0.2.1,52:54:00:00:00:01,2001:db8::1,64,\nb2,192.0.2.2,"
	refused(t, "f.csv", map[string]string{
		first + "52:54:00:00:00:02,2001:DB8:0::1/48":                 "f.csv:3: ip 2001:db8::1 is also the address of a1 (f.csv:2)",
		first + "52:54:00:00:00:02,192.0.2.1,255.255.255.0":          "also the address of the BMC of a1",
		first + "52:54:00:00:00:02,192.0.2.9/24":                     "the BMC of the enrolled node old",
		first + "52:54:00:00:00:02,192.0.2.20":                       "the prefix length is missing",
		first + ",192.0.2.20/24":                                     "ip needs the MAC address",
		first + "52:54:00:00:00:02,192.0.2.20/24,,52:54:00:00:00:01": "wanted one of the machine's MAC addresses",
	})
}

func TestAWorkbookIsReadAsItIsShown(t *testing.T) {
	book := excelize.NewFile()
	for at, row := range map[string][]any{
		"B1": {"Hall B"},
		"B3": {"Host", "IPMI", "MAC", "Description", "User", "Password"},
		"B4": {7, "192.0.2.1", 525400000001, "two\nlines", "root", "'=a,\"b"},
		"B6": {"b2", "192.0.2.2", nil, nil, "root"},
	} {
		require.NoError(t, book.SetSheetRow("Sheet1", at, &row))
	}
	for at, format := range map[string]string{"B4": "000", "D4": "0.00E+00"} {
		style, err := book.NewStyle(&excelize.Style{CustomNumFmt: &format})
		require.NoError(t, err)
		require.NoError(t, book.SetCellStyle("Sheet1", at, at, style))
	}
	_, err := book.NewSheet("Hall C")
	require.NoError(t, err)
	file, err := book.WriteToBuffer()
	require.NoError(t, err)

	machines, err := planFile(t, "f.xlsx", file.String())
	require.NoError(t, err)
	assert.Equal(t, []string{`007 root '=a,"b`, "b2 root default"}, logins(machines))
	assert.Equal(t, []string{"52:54:00:00:00:01"}, machines[0].MACs())
	assert.Equal(t, "f.xlsx:6", machines[1].Source)
	assert.Equal(t, []string{`f.xlsx: only the first sheet, "Sheet1", was read, and not "Hall C"`}, Warnings(machines))
}

func TestDefaultsFillWhatAnotherToolLeavesEmpty(t *testing.T) {
	records, err := Mapping{}.ReadFile("testdata/maas.json")
	require.NoError(t, err)
	machines, err := Plan(records, map[string]any{"dns": "198.51.100.53"}, nil, drivers)
	require.NoError(t, err)
	assert.Contains(t, summary(t, machines), "[198.51.100.53]")
}

func TestAMachineMayHaveTheNameOfAnAddressColumn(t *testing.T) {
	assert.JSONEq(t, `{"cpus": 8}`, field(t, "f.csv", "name,bmc,user,Properties.cpus:JSON\ndns,dns-bmc,user,8\n", "properties"))
}
