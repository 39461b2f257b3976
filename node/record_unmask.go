// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"ferrite/internal/text/redact"
)

// Unmask puts the secrets of a stored JSON value back into one that a client has read, edited and written back, and reports whether there
// were any. A URL gets its login and signature back only if nothing else of it has changed, so nobody can send them to another host.
func Unmask(next, old any) (_ any, changed bool) {
	switch x := next.(type) {
	case string:
		was, _ := old.(string)
		if x != was && strings.Contains(x, Masked) && (x == redact.NamedURLSecrets(was) || x == redact.URLSecrets(was) || x == redact.URLs(was)) {
			return was, true
		}
	case map[string]any:
		was, _ := old.(map[string]any)
		return unmaskObject(x, was)
	case []any:
		was, _ := old.([]any)
		return unmaskList(x, was)
	}
	return next, false
}

func unmaskObject(next, old map[string]any) (any, bool) {
	var out map[string]any
	for key, v := range next {
		was := old[key]
		secret := SecretKey(key) || key == "value" && SecretSetting(Text(old["name"])) && next["name"] == Text(old["name"])
		restored, changed := was, secret && v == Masked && was != nil && was != Masked
		if !changed {
			restored, changed = Unmask(v, was)
		}
		if !changed {
			continue
		}
		if out == nil {
			out = maps.Clone(next)
		}
		out[key] = restored
	}
	if out == nil {
		return next, false
	}
	return out, true
}

// maxPairs bounds the search for the counterparts of moved items. In longer lists only items that have kept their place are found.
const maxPairs = 1 << 14

// unmaskList finds each item's counterpart although items may have been added, removed or moved: first among the items that are equal
// but for their secrets, then among those that name the same step or setting. The item at the same place is tried first.
func unmaskList(next, old []any) (any, bool) {
	out, done, taken, changed := slices.Clone(next), make([]bool, len(next)), make([]bool, len(old)), false
	for _, exact := range []bool{true, false} {
		pair := func(i, j int) {
			if done[i] || taken[j] {
				return
			}
			restored, ok := Unmask(next[i], old[j])
			if exact && reflect.DeepEqual(unranked(restored), unranked(old[j])) || !exact && ok && sameSubject(next[i], old[j]) {
				out[i], done[i], taken[j], changed = restored, true, true, changed || ok
			}
		}
		for i := range min(len(next), len(old)) {
			pair(i, i)
		}
		for k := 0; len(next)*len(old) <= maxPairs && k < len(next)*len(old); k++ {
			pair(k/len(old), k%len(old))
		}
	}
	return out, changed
}

// unranked is a step without its place, which changes when other steps come and go.
func unranked(v any) any {
	if step, ok := v.(map[string]any); ok {
		return Without(step, "order", "priority")
	}
	return v
}

func sameSubject(a, b any) bool {
	x, _ := a.(map[string]any)
	y, _ := b.(map[string]any)
	return !slices.ContainsFunc([]string{"interface", "step", "name", "component", "op"}, func(key string) bool { return Text(x[key]) != Text(y[key]) })
}
