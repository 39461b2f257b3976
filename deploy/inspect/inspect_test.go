// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

const sample = `{"inventory":{"interfaces":[
{"name":"eth0","mac_address":"52:54:00:00:00:0A","ipv4_address":"192.0.2.10","lldp":[[1,"04112233aabbcc"],[2,"054574682f31"],[5,"zz"]]},
{"name":"eth1","mac_address":"52:54:00:00:00:0b","ipv6_address":"2001:db8::1"},
{"name":"eth2","mac_address":"52:54:00:00:00:0c","ipv6_address":"fe80::1%eth2"},
{"name":"lo","mac_address":"00:00:00:00:00:00"}],
"cpu":{"count":16,"architecture":"x86_64","flags":["vmx","lm"]},"memory":{"physical_mb":8192},"hostname":"{node.name}","bmc_address":"192.0.2.7",
"disks":[{"serial":"A","size":10737418240},{"serial":"B","size":21474836480}],
"boot":{"current_boot_mode":"uefi","pxe_interface":"01-52-54-00-00-00-0a"}},"error":null}`

var allHooks = []string{"$default_hooks", "memory", "boot-mode", "cpu-capabilities", "root-device", "local-link-connection"}

func machine() inventory.Around {
	return inventory.Around{
		Node: &node.Node{
			UUID: "n1", Name: "web1", Driver: "ipmi", Traits: []string{"CUSTOM_OLD"}, DriverInfo: map[string]any{"ipmi_password": "hunter2"},
			Properties: map[string]any{"capabilities": "a:1", "root_device": map[string]any{"serial": "B"}},
		},
		Ports: []*inventory.Port{{UUID: "p1", Address: "52:54:00:00:00:0c", PXEEnabled: true}, {UUID: "p2", Address: "52:54:00:00:00:ff"}},
	}
}

// process also checks that the arguments stay as they were.
func process(t *testing.T, c Config, body string, rules ...*inventory.InspectionRule) inventory.Inspected {
	t.Helper()
	report, err := wire.ParseReport([]byte(body))
	if err != nil {
		return inventory.Inspected{Findings: node.Findings{Err: err.Error()}}
	}
	given := machine()
	got := c.Process(given, node.Inspection{Inventory: report.Inventory, PluginData: report.PluginData}, true, rules)
	if fresh, _ := wire.ParseReport([]byte(body)); !reflect.DeepEqual(given, machine()) || !reflect.DeepEqual(report, fresh) {
		t.Fatalf("Process changed its arguments")
	}
	return got
}

func rule(t *testing.T, conditions, actions string) *inventory.InspectionRule {
	t.Helper()
	does, err := wire.DecodeObject([]byte(`{"conditions":[` + conditions + `],"actions":[` + actions + `]}`))
	x := &inventory.InspectionRule{UUID: "r1", Does: does}
	if err = cmp.Or(err, x.Settle()); err != nil {
		t.Fatal(conditions, actions, err)
	}
	return x
}

func contains(t *testing.T, got any, parts ...string) {
	t.Helper()
	data, _ := json.Marshal(got)
	for _, part := range parts {
		if !strings.Contains(string(data), part) {
			t.Errorf("wanted %s in %.3000s", part, data)
		}
	}
}

func TestHooks(t *testing.T) {
	contains(t, process(t, Config{Hooks: allHooks}, sample), `"capabilities":"a:1,boot_mode:uefi,cpu_vt:true","cpu_arch":"x86_64","local_gb":19,"memory_mb":8192`,
		`{"port_id":"Eth/1","switch_id":"11:22:33:aa:bb:cc"}`)
	for _, wrong := range []string{"ports", "colour"} {
		if (Config{Hooks: []string{wrong}}).Validate() == nil {
			t.Errorf("hook %q alone is accepted", wrong)
		}
	}
}

func TestPortsAddedAndKept(t *testing.T) {
	for modes, want := range map[[2]string]string{
		{"all", "all"}: "0c ff 0a* 0b", {"active", "added"}: "0a* 0b", {"pxe", "present"}: "0c 0a*", {"disabled", "all"}: "0c ff",
	} {
		var got []string
		for _, p := range process(t, Config{Hooks: allHooks, AddPorts: modes[0], KeepPorts: modes[1], UpdatePXE: true}, sample).Ports {
			got = append(got, p.Address[15:]+map[bool]string{true: "*"}[p.PXEEnabled])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%v: ports %v, wanted %s", modes, got, want)
		}
	}
}

func TestConditions(t *testing.T) {
	for condition, want := range map[string]bool{
		`"eq","args":{"values":["{inventory[cpu][count]}","16"]}`:                 true,
		`"!eq","args":["{node.driver}","ipmi"]`:                                   false,
		`"gt","args":[["{inventory[cpu][count]}",9]]`:                             true,
		`"gt","args":[["{inventory[cpu][count]}",9],true]`:                        false,
		`"gt","args":[["{inventory[gpus]}",9]]`:                                   false,
		`"lt","args":[[1,2,2]]`:                                                   false,
		`"is-empty","args":["{node.extra}"]`:                                      true,
		`"is-none","args":["{plugin_data[error]}"]`:                               true,
		`"is-true","args":["{plugin_data[auto_discovered]}"]`:                     false,
		`"is-false","args":["No"]`:                                                true,
		`"in-net","args":["{inventory[bmc_address]}","192.0.2.0/29"]`:             true,
		`"in-net","args":["{inventory[bmc_address]}","192.0.2.8/29"]`:             false,
		`"matches","args":["{node.name}","web|x"]`:                                false,
		`"contains","args":["{node.name}","(?i)[WEB]{3}"]`:                        true,
		`"one-of","args":["vmx","{inventory[cpu][flags]}"]`:                       true,
		`"eq","args":["{item}","B"],"loop":["A","{inventory[disks][1][serial]}"]`: true,
		`"eq","args":["{item}",2],"loop":[1,2],"multiple":"all"`:                  false,
		`"eq","args":["{item}",2],"loop":[1,2],"multiple":"first"`:                false,
		`"eq","args":["{item}",2],"loop":[1,2],"multiple":"last"`:                 true,
	} {
		got := process(t, Config{}, sample, rule(t, `{"op":`+condition+`}`, `{"op":"log","args":["ran"]}`))
		if got.Err != "" || len(got.Log) == 1 != want {
			t.Errorf("%s: log %q, error %q, wanted %v", condition, got.Log, got.Err, want)
		}
	}
}

func TestActions(t *testing.T) {
	for action, want := range map[string]string{
		`"set-attribute","args":["extra.a.b","{inventory[cpu][count]}"]`:                       `"Extra":{"a":{"b":"16"}}`,
		`"set-attribute","args":["description","{inventory[hostname]}{{}}"]`:                   `"Description":"{node.name}{}"`,
		`"log","args":["is {node.driver_info[ipmi_password]}"]`:                                `is ******`,
		`"extend-attribute","args":["/extra/l","{item}",true],"loop":["a","b","a"]`:            `"l":["a","b"]`,
		`"del-attribute","args":["{item}"],"loop":["properties/root_device","extra/no/where"]`: `"Properties":{"capabilities":"a:1"}`,
		`"set-capability","args":["b",2]`:                                                      `"a:1,b:2"`,
		`"unset-capability","args":["a"]`:                                                      `"capabilities":""`,
		`"add-trait","args":["CUSTOM_NEW"]`:                                                    `["CUSTOM_NEW","CUSTOM_OLD"]`,
		`"remove-trait","args":["CUSTOM_OLD"]`:                                                 `"Traits":[]`,
		`"extend-plugin-data","args":["l",1]`:                                                  `"l":[1]`,
		`"unset-plugin-data","args":["error"]`:                                                 `"PluginData":{}`,
		`"set-port-attribute","args":["p2","/extra/x",true]`:                                   `"Extra":{"x":true}`,

		`"fail","args":["not {node.name}"]`:                                                            `rule r1, action 1: not web1`,
		`"set-attribute","args":["provision_state","active"]`:                                          `cannot be changed`,
		`"set-attribute","args":["name","a b"]`:                                                        `invalid name`,
		`"set-attribute","args":["extra.x","{inventory[typo]}"]`:                                       `{inventory[typo]} does not exist`,
		`"set-port-attribute","args":["p2","node_uuid","n2"]`:                                          `cannot be changed`,
		`"del-port-attribute","args":["p9","extra"]`:                                                   `has no port`,
		`"extend-plugin-data","args":["l","{plugin_data}"],"loop":[` + strings.Repeat("0,", 60) + `0]`: `expand to more than`,
	} {
		contains(t, process(t, Config{}, sample, rule(t, "", `{"op":`+action+`}`)), want)
	}
}

func TestPriorityAndSensitiveRules(t *testing.T) {
	low, high, hidden := rule(t, "", `{"op":"log","args":["low"]}`), rule(t, "", `{"op":"log","args":["high"]}`), rule(t, "", `{"op":"log","args":["s3"]}`)
	high.Priority, hidden.Sensitive = 5, true
	contains(t, process(t, Config{BuiltIn: []*inventory.InspectionRule{low}}, sample, hidden, high).Log, `["high","low"]`)
	hidden = rule(t, "", `{"op":"set-attribute","args":["name","s3 s3"]}`)
	hidden.Sensitive = true
	if got := process(t, Config{}, sample, hidden).Err; got == "" || strings.Contains(got, "s3") {
		t.Errorf("a sensitive rule fails with %q", got)
	}
}

func TestOutOfBand(t *testing.T) {
	got := Config{Hooks: allHooks}.Process(machine(), node.Inspection{
		Properties: map[string]any{"memory_mb": 512.0}, Capabilities: map[string]string{"boot_mode": "bios"},
		NICs:      []node.NIC{{Address: "52:54:00:00:00:0C"}, {Address: "52:54:00:00:00:0D"}, {Address: "n/a"}},
		Inventory: map[string]any{}, PluginData: map[string]any{"small": true, "huge": strings.Repeat("x", maxStored)},
	}, false, nil)
	contains(t, got, `"a:1,boot_mode:bios","memory_mb":512`, "00:0d", `"PluginData":{"small":true}`, "is not stored")
	if len(got.Ports) != 3 {
		t.Errorf("%d ports, wanted 3", len(got.Ports))
	}
}

// damaged replaces some values of a JSON document by others of any type.
func damaged(random *rand.Rand, v any) any {
	junk := []any{nil, true, -1.0, 1e300, "", "NaN", "\x1b[2J\n", "52:54:00:00:00:0b", []any{}, []any{nil, []any{}}, map[string]any{}}
	if random.IntN(16) == 0 {
		return junk[random.IntN(len(junk))]
	}
	switch v := v.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			v[key] = damaged(random, v[key])
		}
	case []any:
		for i := range v {
			v[i] = damaged(random, v[i])
		}
	}
	return v
}

// Any inventory gives either an error without changes, or a result that can be stored.
func TestDamagedInventories(t *testing.T) {
	stored := 0
	for seed := range uint64(500) {
		doc, _ := wire.Decode([]byte(sample))
		body, _ := json.Marshal(damaged(rand.New(rand.NewPCG(seed, 0)), doc))
		got := process(t, Config{Hooks: allHooks, UpdatePXE: true}, string(body))
		if _, err := json.Marshal(got); err != nil || (got.Err == "") != (got.Hardware != nil) || strings.ContainsAny(got.Err, "\x1b\n") {
			t.Fatalf("seed %d: %v, %+v", seed, err, got)
		}
		seen := map[string]bool{}
		for _, p := range got.Ports {
			if mac, ok := usableMAC(p.Address); !ok || mac != p.Address || seen[mac] {
				t.Fatalf("seed %d: port %q", seed, p.Address)
			}
			seen[p.Address] = true
		}
		if got.Err == "" {
			stored++
		}
	}
	if stored < 50 || stored > 450 {
		t.Errorf("%d of 500 were stored: the test sees too few of one outcome", stored)
	}
}
