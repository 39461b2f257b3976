// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package selector

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/text/redact"
	"ferrite/node"
)

// Field is something that operators ask about a node.
type Field struct {
	Name   string // Ironic's, where it has one; the API then shows Ironic's field in place of Value
	Alias  string // a shorter name; "" = none
	Title  string // the heading of its column in the dashboard
	Kind   Kind
	Source Source
	Rule   string // the policy rule that a caller must pass on a node to read it; "" = seeing the node is enough

	InSheet   bool // the CSV export has it beside the columns that enrollment sets; package enroll must accept its heading
	InAnsible bool // the Ansible export has it without --fields

	// A field of the Record has one of these four. The others get list from Bind.
	text      func(*node.Node) string
	list      func(*node.Node) []string
	count     func(*node.Node) int // 0 = unset
	component string               // whose firmware version it is

	// parts returns the pieces of text that a term may name in place of the whole.
	parts func(*node.Node) []string

	many      bool // its value is a list, also when it has one item
	isMember  bool // of extra or properties, so it may hold a number
	isTime    bool // its text is a time in UTC, as in RFC 3339
	anyCase   bool
	allowed   []string            // all possible values; nil = any text
	normalize func(string) string // applied to a term's values; nil = none
}

// Kind says how the values of a field are spelled, compared and sorted.
type Kind string

// The kinds of fields.
const (
	Text   Kind = ""
	Number Kind = "number"
	MAC    Kind = "mac"
	IP     Kind = "ip"
	Host   Kind = "host" // a name, an IP address or a URL, of which only the host is compared
)

// Source says where the value of a field comes from. All but those of the Record need an entry in Lookups.
type Source int

// The sources of fields.
const (
	Record    Source = iota // the node's record alone
	Driver                  // the node's record, as its driver reads it
	Baselines               // the baselines, and the node's readings
	Elsewhere               // anything else
)

// Lookups return the values of the fields that a node's record cannot answer, by the fields' names. A list calls one for every node, from
// any goroutine, so it must answer from memory.
type Lookups map[string]func(*node.Node) []string

// Fields returns the list of fields. The members of extra and properties, and firmware components, are fields too: Find knows them.
func Fields() []Field { return slices.Clone(fields) }

// Find returns the field with a name or an alias.
func Find(name string) (Field, error) {
	if i := slices.IndexFunc(fields, func(f Field) bool { return name != "" && (f.Name == name || f.Alias == name) }); i >= 0 {
		return fields[i], nil
	}
	if component, ok := strings.CutPrefix(name, "firmware."); ok {
		if !isComponent(component) {
			return Field{}, fmt.Errorf(`unknown component %.80q: wanted bios, bmc, nic, nic:ID or a name that "ferrite node firmware --all" lists`, component)
		}
		return Field{Name: name, Rule: "node:firmware:get", component: component, many: component == node.AnyNIC}, nil
	}
	path := strings.Split(name, ".")
	object := objects[path[0]]
	switch {
	case object == nil || len(path) == 1 || slices.Contains(path, ""):
		return Field{}, fmt.Errorf("unknown field: wanted %s", Names())
	case slices.ContainsFunc(path, node.WriteOnlyKey): // wildcards would reveal the value character by character
		return Field{}, fmt.Errorf("%.80s holds a secret and cannot be compared", name)
	}
	return Field{Name: name, isMember: true, list: func(n *node.Node) []string { return members(object(n), path[1:]) }}, nil
}

// Names lists all that Find accepts, for a message.
func Names() string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.Name
	}
	slices.Sort(names)
	return "extra.KEY, properties.KEY, firmware.COMPONENT or one of " + strings.Join(names, ", ")
}

// Volatile reports whether the field can change while the node's revision stays the same.
func (f Field) Volatile() bool { return f.Source == Baselines || f.Source == Elsewhere }

// Bind returns the field with its lookup. Without one, it is unset on every node.
func (f Field) Bind(lookups Lookups) Field {
	if f.Source == Record {
		return f
	}
	if f.list = lookups[f.Name]; f.list == nil {
		f.list = func(*node.Node) []string { return nil }
	}
	return f
}

// Value returns what a bound field's column shows of a node: a string, an int, a []string, or nil if it is unset.
func (f Field) Value(n *node.Node) any {
	var values []string
	switch {
	case f.count != nil && f.count(n) != 0:
		return f.count(n)
	case f.text != nil:
		values = []string{f.text(n)}
	case f.list != nil:
		values = f.list(n)
	case f.component != "":
		eachVersion(n, f.component, func(version string) { values = append(values, version) })
	}
	switch {
	case cmp.Or(values...) == "":
		return nil
	case f.many || len(values) > 1:
		return values
	default:
		return values[0]
	}
}

// members returns the scalar at a path, or the scalars of the list there, as text. It skips objects because they may contain secrets.
func members(v any, path []string) []string {
	for _, key := range path {
		object, ok := v.(map[string]any)
		if !ok {
			return nil
		}
		v = object[key]
	}
	switch v := v.(type) {
	case string:
		return []string{redact.URLSecrets(v)}
	case []string:
		return v
	case []any:
		var all []string
		for _, item := range v {
			all = append(all, members(item, nil)...)
		}
		return all
	case float64:
		return []string{strconv.FormatFloat(v, 'f', -1, 64)}
	case bool, fmt.Stringer: // json.Number
		return []string{fmt.Sprint(v)}
	default:
		return nil
	}
}
