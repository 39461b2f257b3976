// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/jsontext"
	"ferrite/node"
)

// CodeDigits are the digits of a column's codes, for the values 0 to 63. The most significant digit comes first.
const CodeDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

const (
	maxColumns     = 64
	maxColumnBytes = 64 << 20 // of all columns together
)

// defaultColumns are what a map of the fleet needs.
const defaultColumns = "name,power_state,target_power_state,provision_state,target_provision_state,maintenance,fault,last_error,conductor"

// Columns are the fields that the values of ?fields= name for the fleet and the watch: a field of a node, one of NodeExtensions, or a
// member of an object field, such as extra.rack. The UUID is always shown and is not among them.
func Columns(lists []string) ([]*Field[node.Node], error) {
	if len(lists) == 0 {
		lists = []string{defaultColumns}
	}
	var out []*Field[node.Node]
	for name := range strings.SplitSeq(strings.Join(lists, ","), ",") {
		name = strings.TrimSpace(name)
		if name == "uuid" || slices.ContainsFunc(out, func(f *Field[node.Node]) bool { return f.Name == name }) {
			continue
		}
		f := column(name)
		if f == nil {
			return nil, invalid("Invalid fields: wanted fields of a node such as power_state, or members of one such as extra.rack, found %q.", Shown(name))
		}
		if out = append(out, f); len(out) > maxColumns {
			return nil, invalid("Invalid fields: wanted at most %d, found more.", maxColumns)
		}
	}
	return out, nil
}

func column(name string) *Field[node.Node] {
	if more, _ := Extensions([]string{name}); len(more) > 0 {
		return more[0]
	}
	outer, key, member := strings.Cut(name, ".")
	f, ok := Nodes.Field(outer)
	switch {
	case !ok || !f.isValue():
		return nil
	case !member:
		return f
	case f.Inner == nil || key == "":
		return nil
	}
	return &Field[node.Node]{Name: name, Append: func(b []byte, v *View, n *node.Node) []byte {
		if v.Redact != nil && v.Redact(n, outer) != "" {
			return append(b, "null"...)
		}
		object, _ := f.Inner(n).(map[string]any)
		value, ok := object[key]
		if ok && secrets.has(key) {
			value = node.Masked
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

// AppendColumns appends the members count, uuids and columns to an object that has members already. docs/WATCH.md has the format.
func AppendColumns(b []byte, v *View, nodes []*node.Node, fields []*Field[node.Node]) ([]byte, error) {
	b = slices.Grow(b, len(nodes)*(52+len(fields)))
	b = strconv.AppendInt(append(b, `,"count":`...), int64(len(nodes)), 10)
	b = append(b, `,"uuids":"`...)
	for _, n := range nodes {
		for part := range strings.SplitSeq(n.UUID, "-") {
			b = append(b, part...)
		}
	}
	b = append(b, `","columns":{`...)
	for i, f := range fields {
		if i > 0 {
			b = append(b, ',')
		}
		if b = append(AppendString(b, f.Name), ':'); f.Name == "name" {
			b = appendNames(b, nodes)
		} else {
			b = appendDictionary(b, v, nodes, f)
		}
		if len(b) > maxColumnBytes {
			return nil, invalid("With the field %s the answer has more than %d MB: ask for fewer fields or nodes, or page through GET /v1/nodes.", Shown(f.Name), maxColumnBytes>>20)
		}
	}
	return append(b, '}'), nil
}

// appendNames writes a line for each node; names are unique, so a dictionary would save nothing.
func appendNames(b []byte, nodes []*node.Node) []byte {
	b = append(b, `{"lines":"`...)
	for _, n := range nodes {
		b = append(jsontext.AppendEscaped(b, n.Name), `\n`...)
	}
	return append(b, `"}`...)
}

// appendDictionary writes each distinct value once, and for each node the index of its value.
func appendDictionary(b []byte, v *View, nodes []*node.Node, f *Field[node.Node]) []byte {
	b = append(b, `{"values":[`...)
	index, codes := map[string]int{}, make([]int, len(nodes))
	var value, previous []byte
	for i, n := range nodes {
		if value, previous = f.Show(previous[:0], v, n), value; bytes.Equal(value, previous) {
			codes[i] = codes[i-1]
			continue
		}
		code, known := index[string(value)]
		if !known {
			if code = len(index); code > 0 {
				b = append(b, ',')
			}
			index[string(value)] = code
			if b = append(b, value...); len(b) > maxColumnBytes {
				return b
			}
		}
		codes[i] = code
	}
	width := 0
	for 1<<(6*width) < len(index) {
		width++
	}
	b = append(strconv.AppendInt(append(b, `],"width":`...), int64(width), 10), `,"codes":"`...)
	for _, code := range codes {
		for digit := width - 1; digit >= 0; digit-- {
			b = append(b, CodeDigits[code>>(6*digit)&63])
		}
	}
	return append(b, `"}`...)
}
