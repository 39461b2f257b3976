// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/cluster/conductor"
)

func TestBuiltInRules(t *testing.T) {
	file := filepath.Join(t.TempDir(), "rules.yaml")
	read := func(text string) (priorities []int, err error) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		rules, _, err := conductor.BuiltInRules(file)
		for _, x := range rules {
			priorities = append(priorities, x.Priority)
		}
		return priorities, err
	}
	got, err := read(`
- priority: 20000 # before all that people make
  conditions: [{op: is-true, args: {value: "{inventory[cpu][count]}"}}]
  actions: [{op: set-attribute, args: [/properties/cpus, 4]}]
- priority: -1
  uuid: rule-of-the-site
  sensitive: "true"
  actions: [{op: log, args: {msg: done}}]
`)
	if err != nil || len(got) != 2 || got[0] != 20000 || got[1] != -1 {
		t.Errorf("%v, %v", got, err)
	}
	for text, want := range map[string]string{
		"a: b":                      "wanted a YAML list of inspection rules",
		"- priority: 1":             "rule 1: Schema error for inspection_rule: 'actions' is a required property",
		"- actions: [{op: x}]":      "rule 1: Validation failed for inspection rule: actions: item 0: op: wanted one of",
		"- actions: []\n  phase: x": "Invalid phase",
	} {
		if _, err := read(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, wanted %q", text, err, want)
		}
	}
}

func TestBuiltInRuleThatCannotWorkIsKeptAndReported(t *testing.T) {
	file := filepath.Join(t.TempDir(), "rules.yaml")
	if err := os.WriteFile(file, []byte(`
- actions: [{op: log, args: [fine]}]
- conditions: [{op: matches, args: ["{node.driver}", "^(?!Dell)"]}]
  actions: [{op: fail, args: [no Dell]}]
- sensitive: true
  actions: [{op: add-trait, args: [hunter2]}]
`), 0o600); err != nil {
		t.Fatal(err)
	}
	rules, flaws, err := conductor.BuiltInRules(file)
	if err != nil || len(rules) != 3 || len(flaws) != 2 || len(rules[1].Operations("conditions")) != 1 {
		t.Fatalf("%d rules, flaws %q, error %v: wanted 3 whole rules and 2 flaws", len(rules), flaws, err)
	}
	if !strings.Contains(flaws[0], "rule 2 can never work") || !strings.Contains(flaws[0], "RE2") || strings.Contains(flaws[1], "hunter2") {
		t.Errorf("wanted the reasons, except that of the sensitive rule: %q", flaws)
	}
}
