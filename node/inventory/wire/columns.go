// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"slices"
	"strings"

	"ferrite/node"
)

const maxColumns = 64

// defaultColumns are what a map of the fleet needs.
const defaultColumns = "name,power_state,target_power_state,provision_state,target_provision_state,maintenance,fault,last_error,conductor"

// placeColumns stand for the fields that hold a node's place, so that a client need not ask for the setting ui_place first.
var (
	placeColumns = []string{"place.site", "place.rack", "place.unit"}
	defaultPlace = []string{"extra.site", "extra.rack", "extra.unit"}
)

// Derived returns the column of a field that Ferrite derives, such as serial; nil = there is none.
type Derived func(name string) *Field[node.Node]

// Columns are the fields that the values of ?fields= name for the fleet and the watch: a field of a node, one of NodeExtensions, a derived one, or a
// member of an object field, such as extra.rack. The UUID is always shown and is not among them. Place is the setting ui_place.
func Columns(lists []string, derived Derived, place ...string) ([]*Field[node.Node], error) {
	if len(lists) == 0 {
		lists = []string{defaultColumns}
	}
	if len(place) != len(placeColumns) {
		place = defaultPlace
	}
	var out []*Field[node.Node]
	for name := range strings.SplitSeq(strings.Join(lists, ","), ",") {
		name = strings.TrimSpace(name)
		if name == "uuid" || slices.ContainsFunc(out, func(f *Field[node.Node]) bool { return f.Name == name }) {
			continue
		}
		f := column(name, derived)
		if i := slices.Index(placeColumns, name); i >= 0 {
			f = alias(name, column(place[i], derived))
		}
		if f == nil {
			return nil, invalid("Invalid fields: wanted fields of a node such as power_state, those of GET /v1/x/fields, or members such as extra.rack, found %q.", Shown(name))
		}
		if out = append(out, f); len(out) > maxColumns {
			return nil, invalid("Invalid fields: wanted at most %d, found more.", maxColumns)
		}
	}
	return out, nil
}

// alias shows f under another name, redacted as f is. It returns nil if f is nil.
func alias(name string, f *Field[node.Node]) *Field[node.Node] {
	if f == nil {
		return nil
	}
	return &Field[node.Node]{Name: name, Volatile: f.Volatile, Append: f.Show}
}

func column(name string, derived Derived) *Field[node.Node] {
	if more, _ := Extensions([]string{name}); len(more) > 0 {
		return more[0]
	}
	if name == firmwareVersions.Name {
		return firmwareVersions
	}
	outer, key, member := strings.Cut(name, ".")
	f, ok := Nodes.Field(outer)
	switch {
	case !ok || !f.isValue():
		return derived(name)
	case !member:
		return f
	case f.Inner == nil || key == "":
		return nil
	}
	members, secret, forWriters := f.members, secrets.has(key), f.secretKeys && node.SecretKey(key)
	if members == nil {
		members = func(n *node.Node) map[string]any { object, _ := f.Inner(n).(map[string]any); return object }
	}
	var nested *Field[node.Node] // extra.a.b is the member "a.b", or else b of a
	if strings.Contains(key, ".") {
		nested = derived(name)
	}
	return &Field[node.Node]{Name: name, Append: func(b []byte, v *View, n *node.Node) []byte {
		if v.Redact != nil && v.Redact(n, outer) != "" {
			return append(b, "null"...)
		}
		value, ok := members(n)[key]
		if !ok && nested != nil {
			return nested.Append(b, v, n)
		} else if ok && secret {
			value = node.Masked
		} else if ok && f.mayConceal(v) {
			masked, changed := node.Conceal(value, f.secretKeys)
			if forWriters {
				masked, changed = node.Masked, true
			}
			if changed && f.conceals(v, n) {
				value = masked
			}
		}
		return appendValue(b, value, true)
	}}
}

func (f *Field[T]) isValue() bool { return !f.Hidden && !f.Links && f.Name != "links" }

// Values are all fields of the newest microversion but the UUID and the links.
func (t *Table[T]) Values() []*Field[T] {
	return slices.DeleteFunc(slices.Clone(t.Detail(MaxMinor)), func(f *Field[T]) bool { return !f.isValue() || f.Name == "uuid" })
}

// AppendSparse appends x as an object with those of the fields that are not null.
func AppendSparse[T any](b []byte, v *View, x *T, fields []*Field[T]) []byte {
	b = append(b, '{')
	first := len(b)
	for _, f := range fields {
		start := len(b)
		if start > first {
			b = append(b, ',')
		}
		b = append(AppendString(b, f.Name), ':')
		value := len(b)
		if b = f.Show(b, v, x); string(b[value:]) == "null" {
			b = b[:start]
		}
	}
	return append(b, '}')
}
