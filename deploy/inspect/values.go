// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"ferrite/httpapi/wire"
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

// text spells scalars as Python does, because rules written for Ironic compare with "True" and "None".
func text(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case nil:
		return "None"
	case bool:
		return map[bool]string{true: "True", false: "False"}[v]
	default:
		return string(wire.AppendValue(nil, v))
	}
}

// number reads a finite number, also from a string.
func number(v any) (float64, bool) {
	f, err := strconv.ParseFloat(text(v), 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) {
		return 0, false
	}
	return f, true
}

func empty(v any) bool { return v == nil || slices.Contains([]string{"", "[]", "{}"}, text(v)) }

func isTrue(v any) bool {
	n, _ := number(v)
	return n != 0 || slices.Contains([]string{"true", "yes"}, strings.ToLower(text(v)))
}

func isFalse(v any) bool {
	n, ok := number(v)
	return ok && n == 0 || slices.Contains([]string{"false", "no", "none"}, strings.ToLower(text(v)))
}
