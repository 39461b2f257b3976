// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
)

var stepInterfaces = []string{"bios", "deploy", "firmware", "management", "network", "power", "raid", "vendor"}

// stepKeys describe the expected value of each key of a step.
var stepKeys = map[string]string{
	"interface": "one of " + strings.Join(stepInterfaces, ", "), "step": "the name of a step", "args": "an object",
	"priority": "a whole number of 0 or more", "order": "a whole number of 0 or more",
	"execute_on_child_nodes": "true or false", "limit_child_node_execution": "a list of node UUIDs",
}

// whole reads a whole number, also from quoted digits, as Ironic does.
func whole(v any) (int, bool) {
	switch v := v.(type) {
	case float64:
		return int(v), v >= 0 && v == float64(int(v))
	case string:
		n, err := strconv.ParseUint(v, 10, 31)
		return int(n), err == nil
	default:
		return 0, false
	}
}

// rank is the key by which the steps of a list are ordered; "" = by position.
type rank string

const (
	byPlace    rank = ""
	byPriority rank = "priority" // of deployments
	byOrder    rank = "order"    // of runbooks
)

// parseSteps reads a list of steps.
func parseSteps(v any, by rank) ([]node.StepSpec, error) {
	list, ok := v.([]any)
	if !ok {
		return nil, fmt.Errorf("found %s, wanted type 'array'", kindOf(v))
	}
	out := make([]node.StepSpec, 0, len(list))
	for i, item := range list {
		m, ok := item.(map[string]any)
		if !ok {
			return nil, fmt.Errorf("item %d is %s, wanted type 'object'", i, kindOf(item))
		}
		s, err := parseStep(m, by)
		if err != nil {
			return nil, fmt.Errorf("item %d: %w", i, err)
		}
		out = append(out, s)
	}
	return out, nil
}

func parseStep(m map[string]any, by rank) (s node.StepSpec, err error) {
	for k, v := range m {
		var ok bool
		switch k {
		case "interface":
			s.Interface, ok = v.(string)
			ok = ok && slices.Contains(stepInterfaces, s.Interface)
		case "step":
			s.Step, ok = v.(string)
			ok = ok && s.Step != ""
		case "args":
			s.Args, ok = v.(map[string]any)
		case "priority", "order":
			var n int
			if n, ok = whole(v); k == string(by) || k == "priority" && by == byPlace {
				s.Priority = n
			}
		case "execute_on_child_nodes":
			s.OnChildren, ok = v.(bool)
		case "limit_child_node_execution":
			s.Children, ok = childList(v, m["execute_on_child_nodes"] == true)
		default:
			return s, fmt.Errorf("Additional properties are not allowed ('%s' was unexpected)", k)
		}
		if !ok {
			return s, fmt.Errorf("%s: wanted %s, found %s", k, stepKeys[k], Shown(v))
		}
	}
	needed := []string{"interface", "step"}
	switch by {
	case byPriority:
		needed = append(needed, "args", "priority")
	case byOrder:
		needed = append(needed, "order")
	case byPlace:
	}
	for _, k := range needed {
		if _, ok := m[k]; !ok {
			return s, fmt.Errorf("'%s' is a required property", k)
		}
	}
	if _, ok := node.WaitDuration(s.Args); s.Step == "wait" && !ok {
		return s, fmt.Errorf("args.seconds: wanted a number of 0 or more, found %s", Shown(s.Args["seconds"]))
	}
	return s, nil
}

func appendSteps(b []byte, steps []node.StepSpec, by rank, args func(node.StepSpec) map[string]any) []byte {
	b = append(b, '[')
	for i, s := range steps {
		if i > 0 {
			b = append(b, ',')
		}
		b = AppendString(append(b, `{"interface":`...), s.Interface)
		b = AppendString(append(b, `,"step":`...), s.Step)
		b = appendObject(append(b, `,"args":`...), args(s), true)
		if s.OnChildren {
			b = AppendStrings(append(b, `,"execute_on_child_nodes":true,"limit_child_node_execution":`...), s.Children)
		}
		b = append(strconv.AppendInt(append(append(append(b, `,"`...), by...), `":`...), int64(s.Priority), 10), '}')
	}
	return append(b, ']')
}

// stepList is a field that holds steps.
func stepList[T any](name string, by rank, p func(*T) *[]node.StepSpec) Field[T] {
	return Field[T]{
		Name: name, Type: "array of object",
		Append:     func(b []byte, _ *View, x *T) []byte { return appendSteps(b, *p(x), by, node.StepSpec.OwnArgs) },
		forReaders: func(b []byte, x *T) []byte { return appendSteps(b, *p(x), by, node.StepSpec.ShownArgs) },
		Inner: func(x *T) any {
			list := make([]any, len(*p(x)))
			for i, s := range *p(x) {
				step := map[string]any{"interface": s.Interface, "step": s.Step, "args": s.Args, string(by): float64(s.Priority)}
				if s.OnChildren {
					children := []any{}
					for _, id := range s.Children {
						children = append(children, id)
					}
					step["execute_on_child_nodes"], step["limit_child_node_execution"] = true, children
				}
				list[i] = step
			}
			return list
		},
		Set: func(x *T, val any) error {
			list, err := parseSteps(val, by)
			if err == nil && len(list) == 0 {
				err = fmt.Errorf("%s: [] is too short, wanted at least one step", name)
			}
			if err == nil {
				*p(x) = list
			}
			return err
		},
	}
}

// childList reads limit_child_node_execution, which has no meaning unless the step runs on children.
func childList(v any, used bool) (ids []string, ok bool) {
	list, ok := v.([]any)
	if !used {
		return nil, ok
	}
	for _, item := range list {
		id, _ := item.(string)
		ids, ok = append(ids, strings.ToLower(id)), ok && IsUUID(id)
	}
	return ids, ok
}
