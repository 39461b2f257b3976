// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// placeholder matches a doubled brace or a field such as {inventory[cpu][count]}. Other braces, as in a regular expression, are plain text.
var placeholder = regexp.MustCompile(`\{\{|\}\}|\{(?:node|inventory|plugin_data|item)(?:\.\w+|\[[^\[\]{}]+\])*\}`)

var pathPart = regexp.MustCompile(`\[[^\]]+\]|\w+`)

// maxExpanded bounds what all placeholders of one inspection expand to: a rule can copy plugin data into itself in a loop.
const maxExpanded = 8 << 20

// scope replaces placeholders in the arguments of one operation. It never scans a replacement again, so an agent cannot inject any.
type scope struct {
	*run
	item   any
	action bool  // a missing field is an error, not null, and numbers and booleans become text, as in Ironic
	err    error // the first one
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
			out[key] = s.expand(v[key])
		}
		return out
	default:
		return v
	}
}

func (s *scope) expandString(template string) any {
	if template == "" || placeholder.FindString(template) != template {
		return placeholder.ReplaceAllStringFunc(template, func(field string) string { return text(s.resolve(field)) })
	}
	v := s.resolve(template)
	switch v.(type) {
	case float64, bool:
		if s.action {
			return text(v)
		}
	}
	return v
}

func (s *scope) resolve(field string) any {
	if field == "{{" || field == "}}" || s.err != nil {
		return field[:1]
	}
	path := pathPart.FindAllString(field, -1)
	for i, part := range path {
		path[i] = strings.Trim(part, "[]")
	}
	roots := map[string]any{"inventory": s.inventory, "plugin_data": s.plugin, "item": s.item}
	if path[0] == "node" && len(path) > 1 {
		roots["node"] = s.nodeField(path[1])
	}
	v, found := lookup(roots, path)
	if !found && s.action {
		s.err = fmt.Errorf("%s does not exist: guard the rule with a condition, or correct the name", field)
	}
	if s.expanded += size(v); s.expanded > maxExpanded {
		s.err = fmt.Errorf("placeholders expand to more than %d bytes", maxExpanded)
	}
	return v
}

// nodeField is an object with one field of the node as the API shows it, secrets masked; nil = no such field.
func (r *run) nodeField(name string) map[string]any {
	f, ok := wire.Nodes.Field(name)
	if !ok || f.Hidden {
		return nil
	}
	v, err := wire.Decode(f.Append(nil, &wire.View{Minor: wire.MaxMinor}, r.Want))
	if err != nil {
		return nil
	}
	return node.Mask(map[string]any{name: v})
}
