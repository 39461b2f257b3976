// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package oslo

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	literal      = regexp.MustCompile(`^(True|False|None|0|-?[1-9]\d*|'[^'\\]*'|"[^"\\]*")$`)
	identifier   = regexp.MustCompile(`^[A-Za-z_][\w.]*$`)
	substitution = regexp.MustCompile(`^%\(([^()]*)\)s`)
)

// parseCheck reads "@", "!" or KIND:MATCH.
func parseCheck(text string) *Expr {
	kind, rest, found := strings.Cut(text, ":")
	match, valid := parseMatch(rest)
	_, isAttribute := new(Token).attribute(kind)

	switch {
	case text == "@":
		return &Expr{op: allOf}
	case text == "!":
		return &Expr{op: anyOf}
	case !found:
		return Broken(fmt.Errorf("%.60q is no check: wanted one like role:admin", text))
	case kind == "rule":
		return &Expr{op: reference, name: rest}
	case kind == "http", kind == "https": // the URL may hold a password
		return Broken(fmt.Errorf("Ferrite asks no server for a verdict (%s:)", kind))
	case !valid:
		return Broken(fmt.Errorf("%.60q has a substitution that is not like %%(node.owner)s", text))
	case strings.HasPrefix(kind, "service_"), strings.Contains(rest, "%(service_"):
		return Broken(fmt.Errorf("%.60q is about the X-Service-Token, which Ferrite does not read", text))
	case kind == "role", kind == "roles":
		return &Expr{op: hasRole, name: kind, match: match}
	case isAttribute:
		return &Expr{op: hasAttribute, name: kind, match: match}
	case literal.MatchString(kind) && isQuoted(kind):
		return &Expr{op: isLiteral, name: kind[1 : len(kind)-1], match: match}
	case literal.MatchString(kind):
		return &Expr{op: isLiteral, name: kind, match: match}
	default:
		return &Expr{flaw: Flaw{Cause: fmt.Sprintf("a caller has no attribute %.60q", kind), Inert: identifier.MatchString(kind)}}
	}
}

// parseMatch returns the value of Expr.match for one of Python's formats.
func parseMatch(format string) (match []string, valid bool) {
	var text strings.Builder
	for format != "" {
		if format[0] != '%' || strings.HasPrefix(format, "%%") {
			text.WriteByte(format[0])
			format = strings.TrimPrefix(format, "%")[1:]
			continue
		}

		found := substitution.FindStringSubmatch(format)
		if found == nil || found[1] == "roles" { // Python would print a list
			return nil, false
		}
		match = append(match, text.String(), found[1])
		text.Reset()
		format = format[len(found[0]):]
	}
	return append(match, text.String()), true
}
