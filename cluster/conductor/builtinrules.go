// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"maps"

	"go.yaml.in/yaml/v3"

	"ferrite/internal/text/textfile"
	"ferrite/node/inventory"
	"ferrite/node/inventory/wire"
)

// BuiltInRules reads the inspection rules of a file (inspection_rules.built_in_rules): a list of POST /v1/inspection_rules bodies.
// They are not API resources, and may run before or after all API rules. An error names the rule, counting from 1.
//
// flaws describes the rules that the API would refuse because they can never work. Earlier versions started with those, so they
// are kept, and fail the inspections that reach them.
func BuiltInRules(file string) (rules []*inventory.InspectionRule, flaws []string, _ error) {
	text, err := textfile.ReadBytes(file)
	if err != nil {
		return nil, nil, err
	}
	var list []map[string]any
	if err := yaml.Unmarshal(text, &list); err != nil {
		return nil, nil, fmt.Errorf("%s: wanted a YAML list of inspection rules: %w", file, err)
	}
	for i, item := range list {
		x, flaw, err := builtInRule(item)
		if err != nil {
			return nil, nil, fmt.Errorf("%s: rule %d: %w", file, i+1, err)
		}
		if flaw != "" {
			flaws = append(flaws, fmt.Sprintf("inspection_rules.built_in_rules: %s: rule %d can never work, and fails the inspections that run it: %s", file, i+1, flaw))
		}
		if x.UUID == "" {
			x.UUID = fmt.Sprintf("00000000-0000-0000-0000-%012x", i)
		}
		rules = append(rules, x)
	}
	return rules, flaws, nil
}

func builtInRule(item map[string]any) (x *inventory.InspectionRule, flaw string, _ error) {
	text, err := json.Marshal(item)
	if err != nil {
		return nil, "", err
	}
	body, err := wire.DecodeObject(text) // numbers as the API has them
	if err != nil {
		return nil, "", err
	}
	x = new(inventory.InspectionRule)
	if name, ok := body["uuid"].(string); ok && len(name) <= 255 { // it only names the rule in errors, and Ironic takes any text
		x.UUID = name
		delete(body, "uuid")
	}
	rest := maps.Clone(body) // without the operations, whose arguments Create would check
	lists := map[string][]any{}
	for _, name := range []string{"conditions", "actions"} {
		if list, ok := body[name].([]any); ok {
			lists[name], rest[name] = list, []any{}
		}
	}
	if err := wire.InspectionRules.Create(x, rest, wire.MaxMinor); err != nil {
		return nil, "", err
	}
	for name, list := range lists {
		x.SetOperations(name, list)
	}
	if err := wire.InspectionRules.Create(&inventory.InspectionRule{Sensitive: x.Sensitive}, body, wire.MaxMinor); err != nil {
		flaw = err.Error()
	}
	return x, flaw, x.Settle()
}
