// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"strings"
	"testing"

	"ferrite/node/inventory"
)

func TestRulesThatCanNeverWorkAreRefused(t *testing.T) {
	create := func(text string) string {
		body, err := DecodeObject([]byte(text))
		if err == nil {
			err = InspectionRules.Create(new(inventory.InspectionRule), body, MaxMinor)
		}
		if err != nil {
			return err.Error()
		}
		return "accepted"
	}
	for condition, want := range map[string]string{
		`"matches","args":{"value":"{node.driver}","regex":"^(?!Dell)"}`: "use !matches",
		`"!contains","args":["{node.driver}","("]`:                       "missing closing )",
		`"matches","args":["x","a)(b"]`:                                  "RE2",
		`"matches","args":["x","{item}"],"loop":["a","(b"]`:              "RE2",
		`"matches","args":["x","({node.name}"]`:                          "accepted",
		`"matches","args":["x","{plugin_data\\[a\\]}b{2}"]`:              "accepted",
		`"in-net","args":["{inventory[bmc_address]}","10.0.0.0/33"]`:     "wanted one like 192.0.2.0/24",
		`"in-net","args":["x","10.0.0.0/255.0.255.0"]`:                   "wanted one like 192.0.2.0/24",
		`"eq","args":{"values":"a"}`:                                     "wanted a list",
		`"eq","args":{"values":"{inventory[list]}"}`:                     "accepted",
		`"is-true","args":["{node.auto_discovered}"]`:                    "accepted",
	} {
		if got := create(`{"conditions":[{"op":` + condition + `}],"actions":[{"op":"log","args":["x"]}]}`); !strings.Contains(got, want) {
			t.Errorf("%s: %s, wanted %q", condition, got, want)
		}
	}
	for action, want := range map[string]string{
		`"set-attribute","args":["/provision_state","active"]`:                  "cannot be changed",
		`"set-attribute","args":["{item[p]}",1],"loop":[{"p":"/drivr_info/a"}]`: "cannot be changed",
		`"set-attribute","args":["/extra//a",1]`:                                "wanted one like /extra/rack",
		`"del-attribute","args":["/name/a"]`:                                    "not an object",
		`"set-attribute","args":["/extra","text"]`:                              "extra",
		`"set-attribute","args":["/extra/a","{node.nmae}"]`:                     "has no field",
		`"set-attribute","args":["/driver","idrac"]`:                            "accepted",
		`"set-attribute","args":["/name","{inventory[hostname]}"]`:              "accepted",
		`"set-attribute","args":["{{/properties/a}}",1]`:                        "accepted",
		`"set-port-attribute","args":["eth0","/extra/a",1]`:                     "MAC address or UUID",
		`"set-port-attribute","args":["{plugin_data[macs][0]}","node_uuid",1]`:  "cannot be changed",
		`"add-trait","args":["fast"]`:                                           "CUSTOM_",
		`"set-capability","args":["a:b",1]`:                                     "without a colon",
		`"set-capability","args":["a","1,2"]`:                                   "no comma",
		`"api-call","args":["hooks.example/new"]`:                               "not an http or https URL",
		`"api-call","args":["https://hooks.example/{node.uuid}"]`:               "accepted",
	} {
		if got := create(`{"actions":[{"op":` + action + `}]}`); !strings.Contains(got, want) {
			t.Errorf("%s: %s, wanted %q", action, got, want)
		}
	}
}

func TestStoredRuleThatCannotWorkStaysEditable(t *testing.T) {
	x := &inventory.InspectionRule{Sensitive: true}
	x.SetOperations("conditions", []any{map[string]any{"op": "matches", "args": []any{"a", "(?!s3cret"}}})
	if _, err := InspectionRules.Patch(x, []Op{{Op: "add", Path: "/priority", Parts: []string{"priority"}, Value: 5.0}}); err != nil {
		t.Error(err)
	}
	_, err := InspectionRules.Patch(x, []Op{{Op: "replace", Path: "/conditions/0/args/0", Parts: []string{"conditions", "0", "args", "0"}, Value: "b"}})
	if err == nil || !strings.Contains(err.Error(), "the rule is sensitive") {
		t.Errorf("found %v, wanted a refusal that does not quote the rule", err)
	}
}
