// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nodefields

import (
	"cmp"
	"slices"
	"strconv"

	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/inventory/selector"
	"ferrite/node/inventory/wire"
)

// View is the fields as one caller may read them.
type View struct {
	Lookups selector.Lookups
	Who     policy.Principal
}

// Denied returns the rule that keeps the caller from reading one of the fields on any node; nil = there is none.
func (v View) Denied(fields ...selector.Field) *policy.Rule {
	for _, rule := range rulesOf(fields) {
		if !rule.AllowsSome(v.Who) {
			return rule
		}
	}
	return nil
}

// Readable returns the predicate of the nodes on which the caller may read all of the fields.
func (v View) Readable(fields ...selector.Field) func(*node.Node) bool {
	rules := slices.DeleteFunc(rulesOf(fields), func(rule *policy.Rule) bool { return rule.AllowsAll(v.Who) })
	if len(rules) == 0 {
		return func(*node.Node) bool { return true }
	}
	return func(n *node.Node) bool {
		target := policy.Target{Owner: n.PlacedOwner, Lessee: n.Lessee}
		return !slices.ContainsFunc(rules, func(rule *policy.Rule) bool { return !rule.Allows(v.Who, target) })
	}
}

func rulesOf(fields []selector.Field) (rules []*policy.Rule) {
	for _, f := range fields {
		if f.Rule != "" {
			rules = append(rules, policy.Must(f.Rule))
		}
	}
	return rules
}

// Column returns the column of a field; nil = there is no such field.
func (v View) Column(name string) *wire.Field[node.Node] {
	f, err := selector.Find(name)
	if err != nil {
		return nil
	}
	f = f.Bind(v.Lookups)
	readable := v.Readable(f)
	return &wire.Field[node.Node]{Name: name, Volatile: f.Volatile(), Append: func(b []byte, _ *wire.View, n *node.Node) []byte {
		if readable(n) {
			switch value := f.Value(n).(type) {
			case string:
				return wire.AppendString(b, value)
			case []string:
				return wire.AppendStrings(b, value)
			case int:
				return strconv.AppendInt(b, int64(value), 10)
			}
		}
		return append(b, "null"...)
	}}
}

// Listed is a field as GET /v1/x/fields describes it.
type Listed struct {
	Name     string `json:"name"`
	Alias    string `json:"alias,omitempty"`
	Title    string `json:"title"`
	Kind     string `json:"kind"`     // text, number, mac, ip or host
	Volatile bool   `json:"volatile"` // it changes without the node's revision, so a watch cannot show it
}

// List returns the fields that the caller may read on some node.
func (v View) List() (all []Listed) {
	for _, f := range selector.Fields() {
		if v.Denied(f) == nil {
			all = append(all, Listed{Name: f.Name, Alias: f.Alias, Title: f.Title, Kind: cmp.Or(string(f.Kind), "text"), Volatile: f.Volatile()})
		}
	}
	return all
}
