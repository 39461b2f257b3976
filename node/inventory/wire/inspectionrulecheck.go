// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/node/inventory"
	"ferrite/node/inventory/ruletext"
)

// RuleField returns the field that an inspection rule changes by a path, if it may.
func RuleField[T any](t *Table[T], path []string) (*Field[T], error) {
	f, ok := t.Field(path[0])
	switch {
	case !ok || !f.Patch || f.Refers != nil:
		return nil, fmt.Errorf("%.60q cannot be changed: wanted a field that PATCH takes and that names no other resource", path[0])
	case len(path) > 1 && f.Inner == nil:
		return nil, fmt.Errorf("%s is not an object: it has no member %.60q", f.Name, path[1])
	}
	return f, nil
}

// Bounds of the check of one loop. What lies beyond them is checked when the rule runs.
const (
	maxCheckedItems = 64
	maxLiteral      = 4 << 10 // bytes of an argument with its item
)

// checkOperations refuses conditions or actions that would fail whenever they run. It looks only at arguments that are known now.
// The form of the list is for package inventory to check.
func checkOperations(name string, list []any, sensitive bool) error {
	for i, item := range list {
		operation, _ := item.(map[string]any)
		op, _ := operation["op"].(string)
		op = strings.TrimPrefix(op, "!")
		switch err := checkOperation(op, operation, name == "actions"); {
		case err != nil && sensitive:
			return fmt.Errorf("%s: item %d: %s can never work with these arguments; the rule is sensitive, so the reason is not shown", name, i, op)
		case err != nil:
			return fmt.Errorf("%s: item %d: %s: %w", name, i, op, err)
		}
	}
	return nil
}

func checkOperation(op string, operation map[string]any, action bool) error {
	args := inventory.NamedArguments(op, operation["args"])
	items, _ := operation["loop"].([]any)
	if len(items) == 0 {
		items = []any{operation["loop"]}
	}
	for _, key := range slices.Sorted(maps.Keys(args)) {
		if err := checkArgument(op, key, args[key], items[:min(len(items), maxCheckedItems)], action); err != nil {
			return err
		}
	}
	switch op {
	case "set-attribute":
		return checkAssignment(Nodes, args)
	case "set-port-attribute":
		return checkAssignment(Ports, args)
	default:
		return nil
	}
}

// checkArgument checks an argument with each item of the operation's loop.
func checkArgument(op, key string, v any, items []any, action bool) error {
	template, isText := v.(string)
	fields := ruletext.Fields(template)
	if key == "values" && op != "one-of" {
		if _, isList := v.([]any); !isList && !ruletext.IsField(template) {
			return fmt.Errorf("values is %s: wanted a list", Shown(v))
		}
	}
	for _, field := range fields {
		if path := ruletext.FieldPath(field); action && key != "msg" && path[0] == "node" && len(path) > 1 {
			if f, ok := Nodes.Field(path[1]); !ok || f.Hidden {
				return fmt.Errorf("%.80s does not exist: a node has no field %.60q", field, path[1])
			}
		}
	}
	if len(fields) == 0 {
		items = items[:1]
	}
	for _, item := range items {
		// Ironic's own API tests create a rule whose path stands in doubled braces, and expect 201.
		if literal, known := withItem(template, item); isText && known && (key != "path" || !strings.HasPrefix(literal, "{")) {
			if err := checkLiteral(op, key, literal); err != nil {
				return err
			}
		}
	}
	return nil
}

// withItem expands a template for an item of a loop; known = the result depends on no node or inventory.
func withItem(template string, item any) (literal string, known bool) {
	known, size := true, len(template)
	literal = ruletext.Expand(template, func(field string) string {
		path, v := ruletext.FieldPath(field), item
		for _, key := range path[1:] {
			object, _ := v.(map[string]any)
			v = object[key]
		}
		s, isText := v.(string)
		if size += len(s); path[0] != "item" || !isText || size > maxLiteral || strings.ContainsAny(s, "{}") {
			known = false
			return ""
		}
		return s
	})
	return literal, known
}

func checkLiteral(op, key, literal string) (err error) {
	switch {
	case key == "regex":
		_, err = ruletext.Pattern(literal, false)
	case key == "subnet":
		_, err = ruletext.Subnet(literal)
	case key == "path":
		err = checkRulePath(op, literal)
	case key == "port_id":
		if _, invalid := inventory.NormalizeMAC(literal); invalid != nil && !IsUUID(literal) {
			err = fmt.Errorf("port_id is %.60q: wanted the MAC address or UUID of a port", literal)
		}
	case key == "url":
		if !isURL(literal) {
			err = errors.New("url is not an http or https URL")
		}
	case key == "name" && op == "add-trait":
		err = CheckTrait(literal)
	case key == "name" && strings.HasSuffix(op, "-capability"):
		err = ruletext.CheckCapability(literal, "")
	case key == "value" && op == "set-capability" && strings.Contains(literal, ","):
		err = fmt.Errorf("value is %.60q: wanted no comma in a capability", literal)
	}
	return err
}

func checkRulePath(op, path string) error {
	parts, err := ruletext.Path(path, MaxDepth)
	switch {
	case err != nil:
	case strings.HasSuffix(op, "-port-attribute"):
		_, err = RuleField(Ports, parts)
	case strings.HasSuffix(op, "-attribute"):
		_, err = RuleField(Nodes, parts)
	}
	return err
}

// checkAssignment refuses a fixed value that the field at a fixed path does not take.
func checkAssignment[T any](t *Table[T], args map[string]any) error {
	path, _ := args["path"].(string)
	value, isText := args["value"].(string)
	parts, _ := ruletext.Path(path, 1)
	if !isText || parts == nil || strings.ContainsAny(value, "{}") {
		return nil
	}
	if f, ok := t.Field(parts[0]); ok && f.Patch {
		return f.Set(new(T), value)
	}
	return nil
}
