// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"ferrite/node/inventory/ruletext"
)

// evaluate checks one condition.
func evaluate(op string, a arguments) (bool, error) {
	v := a["value"]
	switch op {
	case "eq":
		return ordered(a, 0)
	case "lt":
		return ordered(a, -1)
	case "gt":
		return ordered(a, 1)
	case "is-empty":
		return none(v) || empty(v), nil
	case "is-none":
		return v == nil || v == any(null{}), nil
	case "is-true":
		return isTrue(v), nil
	case "is-false":
		return isFalse(v), nil
	case "one-of":
		if s, ok := a["values"].(string); ok { // Python's "in"
			return strings.Contains(s, text(v)), nil
		}
		list, _ := a["values"].([]any)
		return slices.ContainsFunc(list, func(x any) bool { return compare(v, x) == 0 }), nil
	case "in-net":
		return inNet(text(a["address"]), text(a["subnet"]))
	case "matches":
		return search(text(a["regex"]), true, v)
	case "contains":
		return search(text(a["regex"]), false, v)
	default:
		return false, fmt.Errorf("this conductor does not know condition %q: upgrade it", op)
	}
}

// ordered reports whether each value compares with the next as wanted. A null or absent field is ordered only against text.
func ordered(a arguments, want int) (bool, error) {
	list, ok := a["values"].([]any)
	if !ok {
		return false, fmt.Errorf("values is %.60s: wanted a list", text(a["values"]))
	}
	for i := 1; i < len(list); i++ {
		x, y := list[i-1], list[i]
		if isTrue(a["force_strings"]) {
			x, y = text(x), text(y)
		}
		if compare(x, y) != want || want != 0 && (!hasOrder(x, y) || !hasOrder(y, x)) {
			return false, nil
		}
	}
	return true, nil
}

func hasOrder(x, other any) bool {
	_, isText := other.(string)
	return x != nil && (isText || !none(x))
}

// compare orders numerically where one side is a number and the other reads as one, else by text.
func compare(x, y any) int {
	_, xString := x.(string)
	_, yString := y.(string)
	a, xNumber := number(x)
	b, yNumber := number(y)
	if xNumber && yNumber && (!xString || !yString) {
		return cmp.Compare(a, b)
	}
	return strings.Compare(text(x), text(y))
}

func inNet(address, subnet string) (bool, error) {
	prefix, err := ruletext.Subnet(subnet)
	if err != nil {
		return false, err
	}
	ip, _ := netip.ParseAddr(address) // no subnet contains the zero address
	return prefix.Contains(ip.WithZone("")), nil
}

func search(pattern string, whole bool, v any) (bool, error) {
	re, err := ruletext.Pattern(pattern, whole)
	return err == nil && re.MatchString(text(v)), err
}
