// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ruletext

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
)

// placeholder matches a doubled brace or a field such as {inventory[cpu][count]}. Other braces, as in a regular expression, are plain text.
var placeholder = regexp.MustCompile(`\{\{|\}\}|\{(?:node|inventory|plugin_data|item)(?:\.\w+|\[[^\[\]{}]+\])*\}`)

var fieldPart = regexp.MustCompile(`\[[^\]]+\]|\w+`)

// Expand replaces each field by what value returns for it, and doubled braces by single ones. It never scans a replacement again.
func Expand(template string, value func(field string) string) string {
	return placeholder.ReplaceAllStringFunc(template, func(field string) string {
		if field == "{{" || field == "}}" {
			return field[:1]
		}
		return value(field)
	})
}

// Fields lists the fields of a template, with their braces.
func Fields(template string) (all []string) {
	Expand(template, func(field string) string { all = append(all, field); return "" })
	return all
}

// IsField reports whether a template is one field and nothing else.
func IsField(template string) bool { return slices.Equal(Fields(template), []string{template}) }

// FieldPath turns {node.extra[rack]} into node, extra, rack.
func FieldPath(field string) []string {
	path := fieldPart.FindAllString(field, -1)
	for i, part := range path {
		path[i] = strings.Trim(part, "[]")
	}
	return path
}

// Pattern compiles a regular expression. With whole it matches only a whole text.
func Pattern(expr string, whole bool) (*regexp.Regexp, error) {
	re, err := regexp.Compile(expr) // on its own first: "a)(b" would compile inside the group
	if err == nil && whole {
		re, err = regexp.Compile(`\A(?:` + expr + `)\z`)
	}
	if e, ok := errors.AsType[*syntax.Error](err); ok {
		return nil, fmt.Errorf("regex has %s at %.60q: wanted RE2 syntax, which has no lookahead, lookbehind or backreference (to exclude a pattern, use !matches or !contains)",
			e.Code, e.Expr)
	}
	return re, err
}

// Subnet reads 192.0.2.0/24, 192.0.2.0/255.255.255.0 or a single address.
func Subnet(subnet string) (netip.Prefix, error) {
	if prefix, err := netip.ParsePrefix(subnet); err == nil {
		return prefix, nil
	}
	address, mask, masked := strings.Cut(subnet, "/")
	ip, err := netip.ParseAddr(address)
	ones, bits := ip.BitLen(), ip.BitLen()
	if masked {
		m, _ := netip.ParseAddr(mask) // anything else has no bits
		ones, bits = net.IPMask(m.AsSlice()).Size()
	}
	if err != nil || bits != ip.BitLen() {
		return netip.Prefix{}, fmt.Errorf("subnet is %.60q: wanted one like 192.0.2.0/24", subnet)
	}
	return netip.PrefixFrom(ip, ones), nil
}

// Path reads "/extra/rack" or "extra.rack", with up to depth parts.
func Path(path string, depth int) ([]string, error) {
	separator := "."
	if strings.Contains(path, "/") {
		separator = "/"
	}
	parts := strings.Split(strings.Trim(path, separator), separator)
	if slices.Contains(parts, "") || len(parts) > depth {
		return nil, fmt.Errorf("path is %.80q: wanted one like /extra/rack", path)
	}
	return parts, nil
}

// CheckCapability refuses what would break the list "a:1,b:2".
func CheckCapability(name, value string) error {
	if name == "" || strings.ContainsAny(name, ",:") || strings.Contains(value, ",") {
		return fmt.Errorf("capability %.60q with value %.60q: wanted no comma in either, and a name without a colon", name, value)
	}
	return nil
}
