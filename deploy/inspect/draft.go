// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"encoding/json"
	"errors"
	"fmt"

	"ferrite/node"
)

// change is what an action does to the value at a path.
type change struct {
	value          any
	remove, extend bool
	unique         bool // with extend: not if the list has the value already
}

func set(v any) change { return change{value: v} }

// draft is a private copy of a JSON value. It is edited in place, so each item of a loop costs no more than the item's own size.
type draft struct {
	value any
	lists map[string]*members // of the lists that were extended with unique, by path
}

// members holds the JSON of the first items of a list.
type members struct {
	seen  map[string]bool
	items int
}

func newDraft(v any) *draft { return &draft{value: copied(v)} }

// edit makes a change at path. It creates missing objects on the way.
func (d *draft) edit(path []string, c change) (err error) {
	if !c.extend {
		d.lists = nil // the change may replace any of them
	}
	c.value = copied(c.value) // it may be a part of the inventory, or of the draft itself
	d.value, err = d.edited(d.value, path, 0, c)
	return err
}

// edited returns v, the value at path[:depth], with the change made.
func (d *draft) edited(v any, path []string, depth int, c change) (any, error) {
	if depth == len(path) {
		if c.extend {
			return d.extended(v, path, c)
		}
		return c.value, nil
	}
	if _, stored := v.(node.Large); stored {
		return v, errors.New("the config drive is too large to be edited, or cannot be read: replace it as a whole")
	}
	key := path[depth]
	object, ok := v.(map[string]any)
	inner, found := object[key]
	switch {
	case c.remove && !found:
		return v, nil
	case !ok && v != nil:
		return v, fmt.Errorf("%q cannot be set: its parent is not an object", key)
	case c.remove && depth == len(path)-1:
		delete(object, key)
		return object, nil
	case object == nil:
		object = map[string]any{}
	}
	var err error
	object[key], err = d.edited(inner, path, depth+1, c)
	return object, err
}

func (d *draft) extended(v any, path []string, c change) (any, error) {
	list, ok := v.([]any)
	if !ok && v != nil {
		return v, errors.New("the value there is not a list")
	}
	if c.unique && d.membersOf(path, list)[encoded(c.value)] {
		return list, nil
	}
	return append(list, c.value), nil
}

// membersOf returns the JSON of each item of the list at path. It encodes only those that were appended since the last call.
func (d *draft) membersOf(path []string, list []any) map[string]bool {
	if d.lists == nil {
		d.lists = map[string]*members{}
	}
	key := encoded(path)
	m := d.lists[key]
	if m == nil {
		m = &members{seen: map[string]bool{}}
		d.lists[key] = m
	}
	for ; m.items < len(list); m.items++ {
		m.seen[encoded(list[m.items])] = true
	}
	return m.seen
}

func encoded(v any) string {
	data, _ := json.Marshal(v) // JSON values always encode
	return string(data)
}

// copied returns a deep copy of a JSON value.
func copied(v any) any {
	switch v := v.(type) {
	case map[string]any:
		object := make(map[string]any, len(v))
		for key, x := range v {
			object[key] = copied(x)
		}
		return object
	case []any:
		list := make([]any, len(v))
		for i, x := range v {
			list[i] = copied(x)
		}
		return list
	default:
		return v
	}
}
