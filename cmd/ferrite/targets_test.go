// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/node/inventory/selector"
)

// changesNoTarget are the commands with targets that need no waves. A new command needs them until it is listed here.
var changesNoTarget = map[string]bool{
	"node list": true, "node show": true, "node inventory": true, "node firmware": true, "node sensors": true, "node timeline": true, "node trait list": true,
	"node problems": true, "node problems acknowledge": true, "node problems unacknowledge": true, "node problems close": true,
	"node erasures":     true,
	"cluster owners":    true,
	"allocation create": true, // it reserves only one of them
}

// aboutOneNode are the commands that take a NODE and no range, with the reason.
var aboutOneNode = map[string]string{
	"node release":     "a person checks the machine first",
	"node logs":        "its flags name the files of one node",
	"baseline capture": "one node is the pattern",
	"policy explain":   "it explains one request",
}

func TestCommandsWithTargetsTakeTheSameFlags(t *testing.T) {
	checked := 0
	var walk func(*cobra.Command)
	walk = func(c *cobra.Command) {
		for _, sub := range c.Commands() {
			walk(sub)
		}
		path := strings.TrimPrefix(c.CommandPath(), "ferrite ")
		if hasNodes := strings.Contains(c.Use, "TARGETS") || strings.Contains(c.Use, "NODE"); !hasNodes || aboutOneNode[path] != "" {
			return
		}
		wanted := []string{"select", "wave-size", "interval", "before", "after", "max-failures", "dry-run", "fanout", "timeout", "yes"}
		if changesNoTarget[path] {
			wanted = wanted[:1]
		}
		for _, flag := range wanted {
			assert.NotNil(t, c.Flags().Lookup(flag), "%s lacks --%s: see package batch", path, flag)
		}
		checked++
	}
	walk(newRoot())
	assert.Greater(t, checked, 20)
}

func TestReadingCommandsTakeRangesAndSelectors(t *testing.T) {
	conductorWithNodes(t, 3)
	succeeds(t, "node set n[2-3] extra.rack=r7")
	for _, command := range []string{"show", "inventory", "timeline", "trait list"} {
		for targets, want := range map[string]string{"n[1-2]": "n1n2", "--select extra.rack=r7": "n2n3", "n1 n2 --select extra.rack=r7": "n2"} {
			var items []struct{ Node string }
			require.NoError(t, json.Unmarshal([]byte(succeeds(t, "node "+command+" -o json "+targets)[2:]), &items), command)
			found := ""
			for _, item := range items {
				found = strings.TrimSuffix(found, item.Node) + item.Node
			}
			assert.Equal(t, want, found, "%s %s", command, targets)
		}
		assert.Regexp(t, "^2\n.*empty", transcript("node "+command+" --select="))
	}
	assert.Regexp(t, "^0\n{", transcript("node show n1 -o json"))
	for _, command := range []string{"node undeploy --yes", "node list"} {
		assert.Regexp(t, `^2\n.*put all terms into one --select`, transcript(command+" --select n1 --select extra.rack=r7"))
	}
	assert.Regexp(t, "(?s)^1\n== n3 ==\nVendor.*n4: Node n4 could not be found", transcript("node inventory n[3-4]"))
	assert.Equal(t, "0\nName\nn2\n", transcript("node list n[1-2] --select extra.rack=r7 --fields name"))
	assert.Regexp(t, "^2\n.*one node", transcript("node logs n[1-2]"))
}

func TestChangesWithoutAJobKeepTheirPace(t *testing.T) {
	api, address := conductorWithNodes(t, 4)
	assert.Equal(t, "0\nwould get the request: n[1-4]\n", transcript("node trait add CUSTOM_A --select * --dry-run"))
	assert.Regexp(t, `(?s)^1\nwith CUSTOM_A: n\[1-2\]\n.*n\[3-4\] failed: not asked.*wave 2 of 3: n2,x\n`, transcript("node trait add CUSTOM_A n1,n1x,n2,x,n[3-4] --wave-size 2 --max-failures 1"))
	assert.Equal(t, "0\nName\nn1\nn2\n", transcript("node list --select trait=CUSTOM_A --fields name"))

	var changed atomic.Bool
	via := intercepting(t, address, func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPut && !changed.Swap(true) {
			assert.NoError(t, api.SetMaintenance(r.Context(), "n3", "during the first wave"))
		}
		return false
	})
	assert.Regexp(t, `^1\nwith CUSTOM_B: n\[1-2,4\]\nn3 failed: not asked: it no longer matches`, transcript("node trait add CUSTOM_B --select maintenance=false --wave-size 2 --api "+via))
}

func TestEverySelectorFieldIsListedAndExported(t *testing.T) {
	api, address := conductorWithNodes(t, 0)
	succeeds(t, "node enroll n1 --bmc 127.1.0.10 --set bmc_user=u --set bmc_password=p --set mac=52:54:00:00:00:01 --set ip=192.0.2.10/24 --set extra.Rack=r1")
	succeeds(t, "node enroll n2 --bmc 127.1.0.9 --set bmc_user=u --set bmc_password=p --set mac=52:54:00:00:00:02,52:54:00:00:00:03")
	_, err := api.CreateNode(t.Context(), client.NewNode{Name: "n3", Driver: "fake-hardware"})
	require.NoError(t, err)
	_, err = api.Patch(t.Context(), "n3", client.Op{Op: "add", Path: "/extra/bios_pw", Value: "hunter2"})
	require.NoError(t, err)

	assert.Equal(t, "0\nname,bmc,mac,ip,extra.Rack\nn2,127.1.0.9,52:54:00:00:00:02 52:54:00:00:00:03,,\nn1,127.1.0.10,52:54:00:00:00:01,192.0.2.10/24,r1\nn3,,,,\n",
		transcript("node list --fields name,bmc,mac,ip,extra.Rack --sort bmc -o csv"))
	assert.JSONEq(t, `[{"mac": ["52:54:00:00:00:01"], "serial": null, "state": "enroll"}]`, succeeds(t, "node list --select ip=192.0.2.10 --fields mac,serial,state -o json")[2:])
	assert.Regexp(t, `^0\nName +MAC\nn2 +52:54:00:00:00:02 52`, transcript("node list --select mac=5254.0000.0003 --fields name,mac"))
	assert.Regexp(t, `(?s)ferrite_extra_rack: "r1".*ferrite_serial: null`, succeeds(t, "node list n1 -o ansible --fields extra.Rack"))
	assert.NotContains(t, succeeds(t, "node list -o csv --fields name,extra.bios_pw"), "hunter2")
	for _, output := range []string{"table", "json", "yaml", "csv", "ansible"} {
		succeeds(t, "node list -o "+output+" --fields firmware.bios,"+allFields())
	}
	assert.Regexp(t, `^1\n.*Field serail is not a valid field.* serial,`, transcript("node list --fields serail"))
	assert.Regexp(t, `^2\n.*unknown component`, transcript("node list --fields firmware.bois"))

	forbidden := " --api " + without(t, address, "/v1/x/fleet", http.StatusForbidden)
	assert.Regexp(t, "(?s)^0\nname,bmc.*export lacks model, serial", transcript("node list -o csv"+forbidden))
	assert.Regexp(t, "^1\n.*403", transcript("node list --fields mac"+forbidden))
}

func allFields() string {
	var names []string
	for _, f := range selector.Fields() {
		names = append(names, f.Name)
	}
	return strings.Join(names, ",")
}
