// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/internal/ruletext"
	"ferrite/node"
)

// change computes a value from the present one, which is nil when there is none. A nil change removes the value.
type change func(old any) (any, error)

func set(v any) change { return func(any) (any, error) { return v, nil } }

func extend(v any, unique bool) change {
	return func(old any) (any, error) {
		list, ok := old.([]any)
		if !ok && old != nil {
			return nil, errors.New("the value there is not a list")
		}
		if unique && slices.ContainsFunc(list, func(x any) bool { return reflect.DeepEqual(x, v) }) {
			return list, nil
		}
		return append(slices.Clone(list), v), nil
	}
}

// edited returns a copy of v with the change made at path. It creates missing objects on the way.
func edited(v any, path []string, c change) (any, error) {
	if len(path) == 0 {
		if c == nil {
			return nil, nil
		}
		return c(v)
	}
	object, ok := v.(map[string]any)
	inner, found := object[path[0]]
	switch {
	case c == nil && !found:
		return v, nil
	case !ok && v != nil:
		return nil, fmt.Errorf("%q cannot be set: its parent is not an object", path[0])
	case c == nil && len(path) == 1:
		return node.Without(object, path[0]), nil
	}
	inner, err := edited(inner, path[1:], c)
	return node.With(object, path[0], inner), err
}

// patch expresses a change as a PATCH of one whole field.
func patch[T any](t *wire.Table[T], x *T, path []string, c change) ([]wire.Op, error) {
	f, err := wire.RuleField(t, path)
	if err != nil {
		return nil, err
	}
	var old any
	if f.Inner != nil {
		old = f.Inner(x)
	}
	v, err := edited(old, path[1:], c)
	op := wire.Op{Op: "add", Path: "/" + f.Name, Parts: path[:1], Value: v}
	if v == nil {
		op.Op = "remove"
	}
	return []wire.Op{op}, err
}

func (r *run) editNode(path []string, c change) error {
	ops, err := patch(wire.Nodes, r.Want, path, c)
	if err != nil {
		return err
	}
	m, err := wire.PatchNode(r.Want, ops, wire.MaxMinor)
	if err != nil {
		return err
	}
	if r.Want = m.Want; !slices.Contains(r.Changed, path[0]) {
		r.Changed = append(r.Changed, path[0])
	}
	return nil
}

func (r *run) editPort(i int, path []string, c change) error {
	p := *r.Ports[i]
	ops, err := patch(wire.Ports, &p, path, c)
	if err != nil {
		return err
	}
	r.Ports[i] = &p
	_, err = wire.Ports.Patch(&p, ops)
	return err
}

func (r *run) setProperty(key string, v any) error {
	return r.editNode([]string{"properties", key}, set(v))
}

// capabilities reads properties.capabilities, which is "a:1,b:2" or an object.
func (r *run) capabilities() map[string]string {
	all := map[string]string{}
	switch v := r.Want.Properties["capabilities"].(type) {
	case string:
		for pair := range strings.SplitSeq(v, ",") {
			if name, value, ok := strings.Cut(strings.TrimSpace(pair), ":"); ok {
				all[name] = value
			}
		}
	case map[string]any:
		for name, value := range v {
			all[name] = text(value)
		}
	}
	return all
}

// setCapability sets one capability; an empty value removes it.
func (r *run) setCapability(name, value string) error {
	if err := ruletext.CheckCapability(name, value); err != nil {
		return err
	}
	all := r.capabilities()
	if all[name] = value; value == "" {
		delete(all, name)
	}
	var pairs []string
	for _, key := range slices.Sorted(maps.Keys(all)) {
		pairs = append(pairs, key+":"+all[key])
	}
	return r.setProperty("capabilities", strings.Join(pairs, ","))
}
