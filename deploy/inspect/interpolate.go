// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory/ruletext"
	"ferrite/node/inventory/wire"
)

// maxExpanded bounds what all placeholders of one inspection expand to: a rule can copy plugin data into itself in a loop.
const maxExpanded = 8 << 20

// maxReread bounds the bytes of the node's fields that placeholders read: a loop that changes the node reads them anew for each item.
const maxReread = 256 << 20

// absent is a template, as it is written, that names a field which does not exist. Rules for Ironic test for a field by comparing with that text.
type absent string

// null is a field that exists and is null. Ironic sees it as the text "None".
type null struct{}

// scope replaces placeholders in the arguments of one operation. It never scans a replacement again, so an agent cannot inject any.
type scope struct {
	*run
	item    any
	action  bool   // numbers and booleans become text, as in Ironic
	missing string // the first field that does not exist
	err     error  // the first one
}

func (s *scope) expand(v any) any {
	switch v := v.(type) {
	case string:
		return s.expandString(v)
	case []any:
		out := make([]any, len(v))
		for i, x := range v {
			out[i] = s.expand(x)
		}
		return out
	case map[string]any:
		out := make(map[string]any, len(v))
		for _, key := range slices.Sorted(maps.Keys(v)) {
			out[text(s.expandString(key))] = s.expand(v[key])
		}
		return out
	default:
		return v
	}
}

func (s *scope) expandString(template string) any {
	var v any
	complete := true
	resolve := func(field string) {
		var found bool
		if v, found = s.resolve(field); !found {
			complete, s.missing = false, cmp.Or(s.missing, field)
		}
	}
	if ruletext.IsField(template) {
		resolve(template)
	} else {
		expanded := ruletext.Expand(template, func(field string) string { resolve(field); return text(v) })
		v = expanded
	}
	if !complete {
		return absent(template)
	}
	switch v.(type) {
	case float64, bool:
		if s.action {
			return text(v)
		}
	case nil:
		if !s.action {
			return null{}
		}
	}
	return v
}

func (s *scope) resolve(field string) (any, bool) {
	if s.err != nil {
		return "", true
	}
	path := ruletext.FieldPath(field)
	roots := map[string]any{"inventory": s.inventory, "plugin_data": s.plugin, "item": s.item}
	if path[0] == "node" && len(path) > 1 {
		if roots["node"], s.err = s.nodeField(path[1]); s.err != nil {
			return "", true
		}
	}
	v, found := lookup(roots, path)
	if s.expanded += size(v); s.expanded > maxExpanded {
		s.err = fmt.Errorf("placeholders expand to more than %d bytes", maxExpanded)
	}
	return v, found
}

// nodeField is an object with one field of the node as the API shows it, secrets masked; nil = no such field.
func (r *run) nodeField(name string) (map[string]any, error) {
	if r.staged.drafts[field{ofNode, name}] != nil || name == "properties" && r.staged.capabilities != nil {
		if err := r.flush(); err != nil {
			return nil, err
		}
	}
	f, ok := wire.Nodes.Field(name)
	if !ok || f.Hidden || r.shown[name] != nil {
		return r.shown[name], nil
	}
	data := f.Append(nil, &wire.View{Minor: wire.MaxMinor}, r.Want)
	if r.reread += len(data); r.reread > maxReread {
		return nil, fmt.Errorf("placeholders have read more than %d bytes of the node: shorten the loop that both reads and changes it", maxReread)
	}
	if r.shown == nil {
		r.shown = map[string]map[string]any{}
	}
	if v, err := wire.Decode(data); err == nil {
		r.shown[name] = node.Mask(map[string]any{name: v})
	}
	return r.shown[name], nil
}
