// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"strconv"
	"strings"

	"ferrite/internal/text/prose"
	"ferrite/internal/text/redact"
	"ferrite/node/placeholder"
)

const maxText = 80 // bytes

// at returns the value at a path of keys; nil = there is none.
func at(v any, path ...string) any {
	for _, key := range path {
		object, _ := v.(map[string]any)
		v = object[key]
	}
	return v
}

func list(v any, path ...string) []any {
	items, _ := at(v, path...).([]any)
	return items
}

// text returns a copy, so that it keeps no inventory in memory.
func text(v any, path ...string) string {
	s, _ := at(v, path...).(string)
	s = strings.TrimSpace(prose.Printable(redact.URLSecrets(s)))
	return strings.Clone(strings.ToValidUTF8(s[:min(len(s), maxText)], ""))
}

// label is a text that a manufacturer should have filled in.
func label(v any, path ...string) string { return placeholder.Drop(text(v, path...)) }

func count(v any, path ...string) int {
	x, ok := at(v, path...).(float64)
	if !ok {
		x, _ = strconv.ParseFloat(text(v, path...), 64)
	}
	if x > 0 && x < 1<<53 {
		return int(x)
	}
	return 0
}
