// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/xuri/excelize/v2"

	"ferrite/node"
)

// inEveryFormat returns files of one machine that has one more column.
func inEveryFormat(t *testing.T, heading, value string) map[string]string {
	book := excelize.NewFile()
	require.NoError(t, book.SetSheetRow("Sheet1", "A1", &[]string{"name", "bmc", heading}))
	require.NoError(t, book.SetSheetRow("Sheet1", "A2", &[]string{"a1", "192.0.2.1", value}))
	workbook, err := book.WriteToBuffer()
	require.NoError(t, err)
	return map[string]string{
		"CSV":      fmt.Sprintf("name,bmc,%s\na1,192.0.2.1,%s", heading, value),
		"workbook": workbook.String(),
		"YAML":     fmt.Sprintf("- {name: a1, bmc: 192.0.2.1, %q: %q}", heading, value),
		"JSON":     fmt.Sprintf(`{"nodes": [{"name": "a1", "bmc": "192.0.2.1", %q: %q}]}`, heading, value),
		"Bifrost":  fmt.Sprintf("a1: {driver_info: {ipmi_address: 192.0.2.1}, %q: %q}", heading, value),
		"TripleO":  fmt.Sprintf(`{"nodes": [{"pm_type": "ipmi", "pm_addr": "192.0.2.1", %q: %q}]}`, heading, value),
	}
}

// useOf returns the mark of a file's first machine, whose other columns are left out.
func useOf(t *testing.T, text string, ignore []string, pairs ...string) string {
	t.Helper()
	mapping := Mapping{IgnoreOthers: true, Ignore: ignore}
	for _, pair := range pairs {
		heading, field, _ := strings.Cut(pair, "=")
		require.NoError(t, mapping.Map(heading, field))
	}
	records, err := mapping.Read("f", strings.NewReader(text))
	require.NoError(t, err)
	machines, err := Plan(records, defaults, nil, drivers)
	require.NoError(t, err)
	return machines[0].InUse
}

func TestNoFlagDropsAMarkByAccident(t *testing.T) { // F4
	doubtful := map[string]bool{"Status": true, "Deployed": true, "STATE": true}
	for _, c := range [][3]string{
		{"provision_state", "active", "active"},
		{"Provisioning State", "Rescue", "rescue"},
		{"State", "active", "active"},
		{"provision_state", "ａｃｔｉｖｅ", "unknown provision state"},
		{"Status", "Active.", "active"},
		{"State", "Texas", ""},
		{"STATE", "Active", "active"},
		{"Deployed", "2024-03-01", "deployed"},
		{"protected", "TRUE", "protected"},
		{"Do not wipe", "hunter2", "do not wipe"},
		{"Don't erase! (y/n)", "y", "don t erase"},
		{"In production?", "x", "in production"},
		{"OK to wipe", "No", "not to be erased"},
		{"OK to wipe", "NEVER", "not to be erased"},
		{"OK to wipe", "Yes", ""},
		{"Status", "In Service", "in service"},
		{"Status", "Active (hunter2)", "active"},
		{"provision_state", "available", ""},
		{"Do not wipe", "no", ""},
		{"Status", "Spare", ""},
		{"Warranty status", "Active", ""},
	} {
		heading, want := c[0], c[2]
		ifIgnored := want
		if doubtful[heading] {
			ifIgnored = ""
		}
		for format, text := range inEveryFormat(t, heading, c[1]) {
			got := []string{useOf(t, text, nil), useOf(t, text, []string{heading}), useOf(t, text, nil, heading+"="), useOf(t, text, nil, heading+"=extra.old")}
			assert.Equal(t, []string{want, ifIgnored, want, want}, got, "%s in %s", c, format)
			assert.Empty(t, useOf(t, text, []string{"in_use"})+useOf(t, text, nil, "in_use="), "%s in %s", c, format)
		}
	}
}

func TestTheMarkOfAnExportOutlivesItsColumn(t *testing.T) {
	assert.Equal(t, "Active in NetBox", useOf(t, "Name,Status,OOB IP\ndb1,Active,192.0.2.1/24", []string{"status"}))
	const report = "name,bmc,retired,retired_reason\na1,192.0.2.1,true,"
	assert.Equal(t, "db", useOf(t, report+node.InUsePrefix+"db", []string{"retired_reason"}))
	assert.Empty(t, useOf(t, report+"old", nil))
	const maas = `[{"system_id": "a", "hostname": "n1", "power_type": "ipmi", "status_name": "Ready", %s}]`
	assert.Equal(t, "Ready in MAAS", useOf(t, fmt.Sprintf(maas, `"locked": true`), []string{"locked"}))
	assert.Equal(t, "database", useOf(t, fmt.Sprintf(maas, `"in_use": "database"`), nil))
	const metal3 = "{apiVersion: v1, kind: BareMetalHost, metadata: {name: n1}, spec: {bmc: {address: 192.0.2.1}}, status: {provisioning: {state: provisioned}}}"
	assert.Equal(t, "provisioned in Metal3", useOf(t, metal3, []string{"status"}))
}

func TestARowsOwnNoOverrulesOnlyAStatus(t *testing.T) {
	assert.Empty(t, useOf(t, "name,bmc,in_use,Status\na1,192.0.2.1,no,Active", nil))
	assert.Equal(t, "active", useOf(t, "name,bmc,in_use,provision_state\na1,192.0.2.1,no,active", nil))
	assert.Equal(t, "active", useOf(t, "name,bmc,state,state\na1,192.0.2.1,active,TX", nil))
	assert.Equal(t, "yes", useOf(t, "name,bmc,in_use\na1,192.0.2.1,yes", nil, "in_use=extra.old"))

	machines, err := planMapped("name,bmc,Status\na1,192.0.2.1,Aktiv")
	require.NoError(t, err)
	assert.Contains(t, strings.Join(Warnings(machines), " "), `"status" was left out: it protects no machine`)
}

func TestAMarkThatMayBeLostIsNamed(t *testing.T) { // F4
	warnings := func(text string, pairs ...string) string {
		machines, err := planMapped(text, pairs...)
		require.NoError(t, err)
		return strings.Join(Warnings(machines), "\n")
	}
	assert.Contains(t, warnings("name,bmc,in_use\na1,192.0.2.1,yes", "in_use="), "ignored because in_use is left out")

	statuses := warnings("name,bmc,Status\na1,192.0.2.1,Active\na2,192.0.2.2,Online\na3,192.0.2.3,Spare")
	assert.Contains(t, statuses, `"Online" under "status" is not understood`)
	assert.NotContains(t, statuses, "Spare")

	book := excelize.NewFile()
	for i, row := range [][]string{{"name", "bmc", "Do not wipe"}, {"a1", "192.0.2.1", "yes"}, {"a2", "192.0.2.2"}} {
		require.NoError(t, book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &row))
	}
	require.NoError(t, book.MergeCell("Sheet1", "C2", "C3"))
	merged, err := book.WriteToBuffer()
	require.NoError(t, err)
	assert.Contains(t, warnings(merged.String()), "protects only its first row")

	assert.Equal(t, "active", useOf(t, `[{"name": "a1", "bmc": "192.0.2.1", "status": {"value": "active", "label": "Active"}}]`, nil))
	assert.Equal(t, "yes", useOf(t, "name,bmc,In use?\na1,192.0.2.1,yes", nil, "In use?="))
}

func TestADoubtfulColumnIsNamedWhetherItMarksOrNot(t *testing.T) { // F4
	const text = "name,bmc,Status,Do not wipe\na1,192.0.2.1,Active,\na2,192.0.2.2,Active,yes"
	plan := func(ignore ...string) (uses []string, warnings string) {
		records, err := Mapping{IgnoreOthers: true, Ignore: ignore}.Read("f", strings.NewReader(text))
		require.NoError(t, err)
		machines, err := Plan(records, defaults, nil, drivers)
		require.NoError(t, err)
		return []string{machines[0].InUse, machines[1].InUse}, strings.Join(Warnings(machines), "\n")
	}

	uses, warnings := plan()
	assert.Equal(t, []string{"active", "do not wipe"}, uses)
	assert.Regexp(t, `"status" is taken to show machines in use.*--ignore-columns in_use`, warnings)

	uses, warnings = plan("status")
	assert.Equal(t, []string{"", "do not wipe"}, uses)
	assert.Regexp(t, `ignored column "status" .* can be erased.*--ignore-columns in_use`, warnings)

	_, warnings = plan("status", "in_use")
	assert.NotContains(t, warnings, `"status"`)
}
