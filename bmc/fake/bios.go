// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"fmt"

	"ferrite/node"
)

// bios returns the settings after a step of the fake BIOS: those given, or none (spec fake-driver.md). nil = unchanged.
func bios(s node.StepSpec) ([]node.BIOSSetting, error) {
	switch s.Step {
	case "factory_reset":
		return []node.BIOSSetting{}, nil
	case "apply_configuration":
	default:
		return nil, nil
	}
	list, ok := s.Args["settings"].([]any)
	if !ok {
		return nil, fmt.Errorf("bios.apply_configuration wants the argument settings, a list of objects with name and value: found %v", s.Args["settings"])
	}
	out := make([]node.BIOSSetting, 0, len(list))
	for _, item := range list {
		m, _ := item.(map[string]any)
		name, ok := m["name"].(string)
		if !ok || name == "" {
			return nil, fmt.Errorf("bios.apply_configuration: wanted an object with name and value, found %v", item)
		}
		value := ""
		if v := m["value"]; v != nil {
			value = fmt.Sprint(v)
		}
		out = append(out, node.BIOSSetting{Name: name, Value: value})
	}
	return out, nil
}
