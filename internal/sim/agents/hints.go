// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// device is a disk or a partition as a real agent lists it.
type device map[string]any

// matches reports whether the device meets all hints. A missing text is "none", as in Python.
func (d device) matches(hints map[string]any) bool {
	for name, hint := range hints {
		have, want := "none", strings.ToLower(strings.TrimSpace(fmt.Sprint(hint)))
		if d[name] != nil {
			have = strings.ToLower(fmt.Sprint(d[name]))
		}
		matches := name != "size" && textMatches(have, want)
		if size, _ := d["size"].(int64); name == "size" {
			matches = sizeMatches(size, want)
		}
		if !matches {
			return false
		}
	}
	return true
}

func textMatches(have, want string) bool {
	operator, value, _ := strings.Cut(want, " ")
	switch operator {
	case "<in>":
		return strings.Contains(have, value)
	case "<or>":
		return slices.Contains(strings.Split(value, " <or> "), have)
	case "s==":
		return have == value
	case "s!=":
		return have != value
	default:
		return have == want
	}
}

// sizeMatches compares in GiB, without rounding.
func sizeMatches(bytes int64, want string) bool {
	number := strings.TrimLeft(want, "<>!= ")
	gib, err := strconv.ParseFloat(number, 64)
	holds := map[string][]int{"": {0}, "==": {0}, "!=": {-1, 1}, "=": {0, 1}, ">=": {0, 1}, ">": {1}, "<=": {-1, 0}, "<": {-1}}
	return err == nil && slices.Contains(holds[strings.TrimSpace(strings.TrimSuffix(want, number))], cmp.Compare(float64(bytes)/(1<<30), gib))
}
