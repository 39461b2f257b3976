// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"testing"

	"ferrite/node/inventory"
)

// A field that does not exist is its own text, and values are spelled as Python spells them.
func TestConditionsDecideAsIronics(t *testing.T) {
	for condition, want := range map[string]bool{
		`"matches","args":["{plugin_data[nic]}","{plugin_data\\[nic\\]}"]`:              true,
		`"matches","args":["{inventory[bmc_address]}","{inventory\\[bmc_address\\]}"]`:  false,
		`"matches","args":["{node.name} {inventory[x]}","\\{node\\.name\\} .*"]`:        true,
		`"matches","args":["{plugin_data[error]}","None"]`:                              true,
		`"eq","args":[["{inventory[x]}","None"]]`:                                       false,
		`"eq","args":[["{inventory[x]}","{inventory[y]}"]]`:                             false,
		`"eq","args":[["{plugin_data[error]}","None"]]`:                                 true,
		`"is-false","args":["{inventory[disks][5][rotational]}"]`:                       false,
		`"is-false","args":["{plugin_data[error]}"]`:                                    false,
		`"is-false","args":["none"]`:                                                    false,
		`"is-false","args":[null]`:                                                      true,
		`"is-true","args":["1"]`:                                                        false,
		`"is-empty","args":["{inventory[x][y]}"]`:                                       true,
		`"is-empty","args":["sn-{inventory[x]}"]`:                                       true,
		`"is-empty","args":["None"]`:                                                    true,
		`"contains","args":["{inventory[cpu][flags]}","'vmx'"]`:                         true,
		`"eq","args":[["{inventory[cpu][flags]}","['vmx', 'lm']"]]`:                     true,
		`"contains","args":["{inventory[disks]}","'serial': 'B', 'size': 21474836480"]`: true,
		`"one-of","args":["{node.driver}","ipmi,redfish"]`:                              true,
		`"in-net","args":["{inventory[bmc_address]}","192.0.2.0/255.255.255.248"]`:      true,
		`"in-net","args":["{inventory[bmc_address]}","192.0.2.7"]`:                      true,
		`"in-net","args":["{inventory[bmc_address]}","192.0.2.6"]`:                      false,
		`"is-false","args":["{item}"],"loop":["{inventory[x]}"]`:                        false,
		`"is-none","args":["{inventory[x]}"]`:                                           false,
	} {
		got := process(t, Config{}, sample, rule(t, `{"op":`+condition+`}`, `{"op":"log","args":["ran"]}`))
		if got.Err != "" || len(got.Log) == 1 != want {
			t.Errorf("%s: log %q, error %q, wanted %v", condition, got.Log, got.Err, want)
		}
	}
}

func TestRuleGuardedByThePlaceholdersOwnText(t *testing.T) {
	guarded := func(field string) *inventory.InspectionRule {
		return rule(t, `{"op":"!matches","args":{"value":"{inventory[`+field+`]}","regex":"{inventory\\[`+field+`\\]}"}}`,
			`{"op":"set-attribute","args":{"path":"/extra/`+field+`","value":"{inventory[`+field+`]}"}}`)
	}
	contains(t, process(t, Config{}, sample, guarded("system_vendor"), guarded("bmc_address")), `"Extra":{"bmc_address":"192.0.2.7"}`)
}

func TestRuleGuardedByIsNoneSkipsAMissingField(t *testing.T) {
	guard := `{"op":"!is-none","args":["{inventory[x]}"]}`
	got := process(t, Config{}, sample, rule(t, guard, `{"op":"log","args":["stores"]},{"op":"set-attribute","args":["/extra/a","{inventory[x][y]}"]}`),
		rule(t, guard, `{"op":"log","args":["{inventory[x]}"]}`))
	contains(t, got, `"Err":""`, `"Log":["{inventory[x]}"]`)
}

func TestMessagesAndKeysWithPlaceholders(t *testing.T) {
	got := process(t, Config{}, sample, rule(t, "", `{"op":"log","args":["has {inventory[x]}"]},{"op":"set-attribute","args":["extra",{"{node.name}":1}]}`))
	contains(t, got, `"Log":["has {inventory[x]}"]`, `"Extra":{"web1":1}`)
}

func TestBuiltInRulesRunLastAmongEquals(t *testing.T) {
	builtIn, posted := rule(t, "", `{"op":"log","args":["file"]}`), rule(t, "", `{"op":"log","args":["API"]}`)
	contains(t, process(t, Config{BuiltIn: []*inventory.InspectionRule{builtIn}}, sample, posted).Log, `["API","file"]`)
}
