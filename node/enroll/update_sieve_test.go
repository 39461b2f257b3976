// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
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
