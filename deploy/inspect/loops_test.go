// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/inventory"
)

// looping returns an action with a loop over so many different items.
func looping(op, args string, items int) string {
	list := make([]string, items)
	for i := range list {
		list[i] = fmt.Sprintf(`"k%d"`, i)
	}
	return fmt.Sprintf(`{"op":%q,"args":%s,"loop":[%s]}`, op, args, strings.Join(list, ","))
}

func TestLoopsAllocateInProportionToTheirItems(t *testing.T) {
	for _, actions := range [][][2]string{
		{{"extend-plugin-data", `["list","{item}",true]`}},
		{{"set-plugin-data", `["all/{item}",1]`}, {"unset-plugin-data", `["all/{item}"]`}},
		{{"extend-attribute", `["extra.list","{item}",true]`}},
		{{"set-attribute", `["extra.{item}",1]`}, {"set-plugin-data", `["{item}","{node.extra[k0]}"]`}, {"del-attribute", `["extra.{item}"]`}},
		{{"extend-port-attribute", `["p2","extra.list","{item}",true]`}},
		{{"set-port-attribute", `["p2","extra.{item}",1]`}, {"del-port-attribute", `["p2","extra.{item}"]`}},
		{{"set-capability", `["{item}","1"]`}, {"unset-capability", `["{item}"]`}},
	} {
		allocated := func(items int) float64 {
			var list []string
			for _, a := range actions {
				list = append(list, looping(a[0], a[1], items))
			}
			rules := []*inventory.InspectionRule{rule(t, "", strings.Join(list, ","))}
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			got := Config{}.Process(machine(), node.Inspection{}, false, rules)
			runtime.ReadMemStats(&after)
			require.Empty(t, got.Err)
			return float64(after.TotalAlloc - before.TotalAlloc)
		}
		assert.Less(t, allocated(2000)/allocated(200), 20.0, "%s with ten times the items", actions[0][0])
	}
}

func TestEditsInPlaceLeaveTheirSourcesAlone(t *testing.T) {
	got := process(t, Config{}, sample, rule(t, "", `
{"op":"set-plugin-data","args":["cpu","{inventory[cpu]}"]},
{"op":"extend-plugin-data","args":["cpu/flags","{item}",true],"loop":["vmx","new","new"]},
{"op":"set-plugin-data","args":["copy","{plugin_data[cpu][flags]}"]},
{"op":"api-call","args":{"url":"http://127.0.0.1/","headers":"{plugin_data[cpu]}"}},
{"op":"set-plugin-data","args":["cpu/flags",["other"]]},
{"op":"extend-plugin-data","args":["cpu/flags","{item}",true],"loop":["vmx","other"]},
{"op":"set-attribute","args":["extra.last","start"]},
{"op":"set-attribute","args":["extra.last","{node.extra[last]}-{item}"],"loop":["a","b"]}`))
	require.Empty(t, got.Err)
	assert.Equal(t, []any{"vmx", "lm"}, at(got.Hardware.Inventory, "cpu", "flags"))
	assert.Equal(t, []any{"vmx", "lm", "new"}, got.Hardware.PluginData["copy"])
	assert.Equal(t, []any{"vmx", "lm", "new"}, at(got.Webhooks[0], "headers", "flags"))
	assert.Equal(t, []any{"other", "vmx"}, at(got.Hardware.PluginData, "cpu", "flags"))
	assert.Equal(t, "start-a-b", got.Want.Extra["last"], "an item sees what the one before it has written")
}

func TestLoopsBeyondTheLimitsAreRefused(t *testing.T) {
	for want, sizes := range map[string][2]int{"it has 65537 items, wanted at most 65536": {65537, 1}, "5000 items times 5003 values": {5000, 5000}} {
		x := &inventory.InspectionRule{}
		x.SetOperations("conditions", []any{map[string]any{"op": "one-of", "args": []any{"{item}", make([]any, sizes[1])}, "loop": make([]any, sizes[0])}})
		require.ErrorContains(t, x.Settle(), want)
	}
}

func TestInspectionAddsNoPortBeyondTheLimit(t *testing.T) {
	full := machine()
	for len(full.Ports) < inventory.MaxPerNode {
		full.Ports = append(full.Ports, &inventory.Port{UUID: fmt.Sprint("more", len(full.Ports))})
	}
	assert.Empty(t, Config{}.Process(full, node.Inspection{}, false, nil).Err)
	report := node.Inspection{NICs: []node.NIC{{Address: "52:54:00:00:00:01"}}}
	assert.Contains(t, Config{}.Process(full, report, false, nil).Err, "wanted at most 4096")
}

func TestLoopTrimsCapabilitiesAsSeparateActionsDo(t *testing.T) {
	set := func(name string) string { return fmt.Sprintf(`{"op":"set-capability","args":[%q,"x "]}`, name) }
	separate := process(t, Config{}, sample, rule(t, "", set(" b")+","+set("c")+","+set("b")+","+set("d")))
	looped := process(t, Config{}, sample, rule(t, "", `{"op":"set-capability","args":["{item}","x "],"loop":[" b","c","b","d"]}`))
	require.Empty(t, looped.Err)
	assert.Equal(t, "a:1,b:x,c:x,d:x ", separate.Want.Properties["capabilities"])
	assert.Equal(t, separate.Want.Properties, looped.Want.Properties)
}
