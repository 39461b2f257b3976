// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"os"

	"go.yaml.in/yaml/v3"

	"ferrite/httpapi/wire"
	"ferrite/inventory"
)

// BuiltInRules reads the inspection rules of a file (inspection_rules.built_in_rules): a list of POST /v1/inspection_rules bodies.
// They are not API resources, and may run before or after all API rules. An error names the rule, counting from 1.
func BuiltInRules(file string) ([]*inventory.InspectionRule, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var list []map[string]any
	if err := yaml.Unmarshal(text, &list); err != nil {
		return nil, fmt.Errorf("%s: wanted a YAML list of inspection rules: %w", file, err)
	}
	out := make([]*inventory.InspectionRule, len(list))
	for i, item := range list {
		if out[i], err = builtInRule(item); err != nil {
			return nil, fmt.Errorf("%s: rule %d: %w", file, i+1, err)
		}
		if out[i].UUID == "" {
			out[i].UUID = fmt.Sprintf("00000000-0000-0000-0000-%012x", i)
		}
	}
	return out, nil
}

func builtInRule(item map[string]any) (*inventory.InspectionRule, error) {
	text, err := json.Marshal(item)
	if err != nil {
		return nil, err
	}
	body, err := wire.DecodeObject(text) // numbers as the API has them
	if err != nil {
		return nil, err
	}
	x := new(inventory.InspectionRule)
	if name, ok := body["uuid"].(string); ok && len(name) <= 255 { // it only names the rule in errors, and Ironic takes any text
		x.UUID = name
		delete(body, "uuid")
	}
	if err := wire.InspectionRules.Create(x, body, wire.MaxMinor); err != nil {
		return nil, err
	}
	return x, x.Settle()
}
