// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
)

func TestASieveChangesNoPlan(t *testing.T) {
	const equal = `n,u,r1,SN1,"[{""address"":""52:54:00:00:00:01"",""pxe_enabled"":true}]"` + "\n"
	plan := func(rows string, sieve bool) (result string, settled bool) {
		records, err := Mapping{}.Read("f.csv", strings.NewReader("name,uuid,extra.rack,serial,ports:json\n"+rows))
		require.NoError(t, err)
		n := NewStored(map[string]any{"uuid": "u", "name": "n", "power_interface": "ipmitool", "serial": "SN1", "extra": map[string]any{"rack": "r1"}})
		n.SetPorts([]StoredPort{NewStoredPort(map[string]any{"address": "52:54:00:00:00:01", "pxe_enabled": true})})
		options := UpdateOptions{Drivers: drivers}
		if sieve {
			NewSieve(records, options).Pass(n)
		}
		u, err := PlanUpdate(records, []*Stored{n}, options)
		if err != nil {
			return err.Error(), records[0].settled
		}
		return fmt.Sprint(len(u.Changes), u.Unchanged, u.Agreeing, u.Warnings), records[0].settled
	}

	for rows, want := range map[string]string{
		equal:                                      "0 1 1 []",
		strings.Replace(equal, "r1", "r2", 1):      "1 0 1 []",
		strings.Replace(equal, "r1", "", 1):        "keeps its value",
		strings.Replace(equal, "true", "false", 1): "settings of an existing port",
		strings.Replace(equal, "SN1", "SN2", 1):    "correct the row",
		"n,,r1,SN1,\n" + equal:                     "has a row already",
	} {
		whole, _ := plan(rows, false)
		sieved, settled := plan(rows, true)
		require.Contains(t, whole, want)
		require.Equal(t, whole, sieved)
		require.Equal(t, rows == equal, settled, rows)
	}
}

func TestAPortsSecretsNeedNotBeInTheFile(t *testing.T) {
	n := NewStored(map[string]any{"uuid": "u", "name": "n", "power_interface": "ipmitool"})
	extra := map[string]any{"rack": "r1", "row": 7, "snmp_password": "hush", "console": "http://u:hush@h/"}
	n.SetPorts([]StoredPort{NewStoredPort(map[string]any{"address": "52:54:00:00:00:01", "extra": extra})})

	for members, warnings := range map[string]int{
		`"rack":"r1","row":7`:                         0,
		`"rack":"r1","row":7,"snmp_password":"hush"`:  0,
		`"rack":"r1","row":7,"snmp_password":"other"`: 1,
		`"rack":"r2","row":7`:                         1,
		`"rack":"r1"`:                                 1,
	} {
		records, err := Mapping{}.Read("f.json", strings.NewReader(`[{"name":"n","ports":[{"address":"52:54:00:00:00:01","extra":{`+members+`}}]}]`))
		require.NoError(t, err)
		u, err := PlanUpdate(records, []*Stored{n}, UpdateOptions{Drivers: drivers})
		require.NoError(t, err)
		require.Len(t, u.Warnings, warnings, members)
	}
}

func TestAFileMayBeAsLargeAsTheExportOfAFleet(t *testing.T) {
	slow.Costly(t)
	padding := strings.Repeat(strings.Repeat(" ", 3999)+"\n", 50_000) // 200 MB that are quick to read
	records, err := Mapping{}.Read("f.csv", strings.NewReader("name\nn1\n"+padding+"n2\n"))
	require.NoError(t, err)
	require.Len(t, records, 2)

	_, err = Mapping{}.Read("f.yaml", strings.NewReader("- name: n1\n"+padding[:maxYAMLBytes]))
	require.ErrorContains(t, err, "or use CSV")
}
