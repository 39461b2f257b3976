// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// operators are the valid conditions or actions of an inspection rule, with their arguments.
type operators struct {
	name  string // of the list
	not   bool   // a "!" prefix negates the operator
	keys  []string
	known map[string]arguments
}

// arguments are listed in positional order. needed is the number of required ones.
type arguments struct {
	names  []string
	needed int
}

func args(needed int, names ...string) arguments { return arguments{names, needed} }

// The conditions and actions are the same as Ironic's.
var (
	conditions = operators{name: "conditions", not: true, keys: []string{"op", "args", "loop", "multiple"}, known: map[string]arguments{
		"eq": args(1, "values", "force_strings"), "lt": args(1, "values", "force_strings"), "gt": args(1, "values", "force_strings"),
		"is-empty": args(1, "value"), "is-none": args(1, "value"), "is-true": args(1, "value"), "is-false": args(1, "value"),
		"in-net": args(2, "address", "subnet"), "matches": args(2, "value", "regex"), "contains": args(2, "value", "regex"),
		"one-of": args(1, "value", "values"),
	}}
	actions = operators{name: "actions", keys: []string{"op", "args", "loop"}, known: map[string]arguments{
		"fail": args(1, "msg"), "log": args(1, "msg", "level"),
		"set-attribute": args(2, "path", "value"), "extend-attribute": args(2, "path", "value", "unique"), "del-attribute": args(1, "path"),
		"set-capability": args(2, "name", "value"), "unset-capability": args(1, "name"),
		"add-trait": args(1, "name"), "remove-trait": args(1, "name"),
		"set-plugin-data": args(2, "path", "value"), "extend-plugin-data": args(2, "path", "value", "unique"), "unset-plugin-data": args(1, "path"),
		"set-port-attribute": args(3, "port_id", "path", "value"), "extend-port-attribute": args(3, "port_id", "path", "value", "unique"),
		"del-port-attribute": args(2, "port_id", "path"),
		"api-call":           args(1, "url", "headers", "proxies", "timeout", "retries", "backoff_factor"),
	}}
	multiples = []any{"any", "all", "first", "last"} // which items of a loop must match
)

// check refuses a list with an invalid operation.
func (of operators) check(list []any) error {
	for i, item := range list {
		m, ok := item.(map[string]any)
		if !ok {
			return fmt.Errorf("%s: item %d is %T, wanted an object with op and args", of.name, i, item)
		}
		if err := of.checkOne(m); err != nil {
			return fmt.Errorf("%s: item %d: %w", of.name, i, err)
		}
	}
	return nil
}

func (of operators) checkOne(m map[string]any) error {
	for _, k := range slices.Sorted(maps.Keys(m)) {
		if !slices.Contains(of.keys, k) {
			return fmt.Errorf("unknown key %q, wanted %s", k, strings.Join(of.keys, ", "))
		}
	}
	op, _ := m["op"].(string)
	word := op
	if of.not {
		word = strings.TrimPrefix(op, "!")
	}
	takes, ok := of.known[word]
	if !ok {
		return fmt.Errorf("op: wanted one of %s, found %.40q", strings.Join(slices.Sorted(maps.Keys(of.known)), ", "), fmt.Sprint(m["op"]))
	}
	if err := takes.check(m["args"]); err != nil {
		return fmt.Errorf("%s: %w", op, err)
	}
	switch loop := m["loop"].(type) {
	case nil, map[string]any:
	case []any:
		if err := checkLoop(loop, m["args"]); err != nil {
			return err
		}
	default:
		return fmt.Errorf("loop: wanted a list or an object, found %T", m["loop"])
	}
	if v, given := m["multiple"]; given && !slices.Contains(multiples, v) {
		return fmt.Errorf("multiple: wanted one of %v, found %.40q", multiples, fmt.Sprint(v))
	}
	return nil
}

// check validates positional (list) or named (object) arguments.
func (a arguments) check(given any) error {
	switch given := given.(type) {
	case []any:
		if n := len(given); n < a.needed {
			return fmt.Errorf("not enough arguments provided. Missing: %s", strings.Join(a.names[n:a.needed], ", "))
		} else if n > len(a.names) {
			return fmt.Errorf("%d arguments, wanted at most %d: %s", n, len(a.names), strings.Join(a.names, ", "))
		}
		return nil
	case map[string]any:
		for _, name := range a.names[:a.needed] {
			if _, ok := given[name]; !ok {
				return fmt.Errorf("missing required argument(s): %s", name)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(given)) {
			if !slices.Contains(a.names, name) {
				return fmt.Errorf("unexpected argument(s): %s, wanted %s", name, strings.Join(a.names, ", "))
			}
		}
		return nil
	default:
		return fmt.Errorf("args must be either a list or dictionary")
	}
}

// NamedArguments returns the arguments of a checked condition or action by name, whether the rule gives a list or an object.
func NamedArguments(op string, given any) map[string]any {
	list, positional := given.([]any)
	if !positional {
		named, _ := given.(map[string]any)
		return named
	}
	takes, ok := conditions.known[op]
	if !ok {
		takes = actions.known[op]
	}
	named := map[string]any{}
	for i, name := range takes.names[:min(len(list), len(takes.names))] {
		named[name] = list[i]
	}
	if _, nested := named["values"].([]any); !nested && slices.Index(takes.names, "values") == 0 {
		return map[string]any{"values": list} // a comparison with its operands spread out
	}
	return named
}
