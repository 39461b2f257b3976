// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"ferrite/node/inventory/wire"
)

// lookup follows object keys and list indexes.
func lookup(v any, path []string) (any, bool) {
	for _, key := range path {
		var found bool
		switch container := v.(type) {
		case map[string]any:
			v, found = container[key]
		case []any:
			if i, err := strconv.Atoi(key); err == nil && i >= 0 && i < len(container) {
				v, found = container[i], true
			}
		}
		if !found {
			return nil, false
		}
	}
	return v, true
}

// at is lookup with nil for a missing value.
func at(v any, path ...string) any { v, _ = lookup(v, path); return v }

// text spells a value as Python's str does, because rules written for Ironic compare with "True", "None" and "['vmx']".
func text(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case absent:
		return string(v)
	default:
		return string(appendPython(nil, v))
	}
}

// appendPython spells a value as Python's repr does. The keys of an object are sorted, since their order is not kept.
func appendPython(b []byte, v any) []byte {
	switch v := v.(type) {
	case nil, null:
		return append(b, "None"...)
	case bool:
		return append(b, map[bool]string{true: "True", false: "False"}[v]...)
	case string, absent:
		return appendQuoted(b, text(v))
	case []any:
		b = append(b, '[')
		for i, x := range v {
			b = appendPython(append(b, ", "[:min(i, 1)*2]...), x)
		}
		return append(b, ']')
	case map[string]any:
		b = append(b, '{')
		for i, key := range slices.Sorted(maps.Keys(v)) {
			b = appendQuoted(append(b, ", "[:min(i, 1)*2]...), key)
			b = appendPython(append(b, ": "...), v[key])
		}
		return append(b, '}')
	default:
		return wire.AppendValue(b, v)
	}
}

var escapes = strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", `\r`, "\t", `\t`)

func appendQuoted(b []byte, s string) []byte {
	s = escapes.Replace(s)
	if strings.Contains(s, "'") && !strings.Contains(s, `"`) {
		return append(b, `"`+s+`"`...)
	}
	return append(b, "'"+strings.ReplaceAll(s, "'", `\'`)+"'"...)
}

// number reads a finite number, also from a string.
func number(v any) (float64, bool) {
	f, err := strconv.ParseFloat(text(v), 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return 0, false
	}
	return f, true
}

// none reports whether a value is null, or a field that does not exist.
func none(v any) bool {
	switch v.(type) {
	case nil, null, absent:
		return true
	default:
		return false
	}
}

func empty(v any) bool { return slices.Contains([]string{"", "None", "[]", "{}"}, text(v)) }

func isTrue(v any) bool {
	n, _ := v.(float64)
	return n != 0 || slices.Contains([]string{"true", "yes"}, strings.ToLower(text(v)))
}

// isFalse holds for a null that the rule itself gives, but not for a field that is null or absent: that is not known to be false.
func isFalse(v any) bool {
	return v == nil || v == any(0.0) || slices.Contains([]string{"false", "no"}, strings.ToLower(text(v)))
}
