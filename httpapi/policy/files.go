// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package policy

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"ferrite/httpapi/policy/internal/oslo"
)

// Files is what a site's policy files and its section [oslo_policy] say. The zero value changes nothing.
type Files struct {
	Paths       []string         // weakest first
	Entries     map[string]Entry // by name, each from the last file that has it
	OldDefaults bool             // enforce_new_defaults is false
	AnyScope    bool             // enforce_scope is false
}

// Entry is one rule of a policy file.
type Entry struct {
	File  string
	Value any // a string, or the [][]string of the old form; nil = the file has something else
}

func (e Entry) parse() *oslo.Expr {
	switch value := e.Value.(type) {
	case string:
		return oslo.Parse(value)
	case [][]string:
		return oslo.ParseLists(value)
	default:
		return oslo.Broken(errors.New(`its value is neither a text nor a list of checks (write "@" or "!" with the quotes)`))
	}
}

func (e Entry) text() string {
	switch value := e.Value.(type) {
	case string:
		return value
	case [][]string:
		return fmt.Sprintf("%q", value)
	default:
		return "!"
	}
}

// Empty reports whether the files leave the table as it is.
func (f Files) Empty() bool { return len(f.Entries) == 0 && !f.OldDefaults }

// BuiltIn is the digest of empty Files.
const BuiltIn = "built-in"

// Digest is equal for files with the same rules, whatever their paths, order and comments are.
func (f Files) Digest() string {
	if f.Empty() {
		return BuiltIn
	}

	text := fmt.Append(nil, f.OldDefaults, f.AnyScope)
	for _, name := range slices.Sorted(maps.Keys(f.Entries)) {
		text = fmt.Appendf(text, " %q %q", name, f.Entries[name].text())
	}
	return fmt.Sprintf("%.6x", sha256.Sum256(text))
}

// definition is a rule as Ironic would have it with a site's files.
type definition struct {
	name   string // as in a file
	text   string
	source string // why it is not the default; "" = it is
	expr   *oslo.Expr

	resource   string
	systemOnly bool
}

// define merges the files with Ironic's defaults, and returns all rules by their names in files.
func (f Files) define() map[string]*definition {
	all := map[string]*definition{}
	for name, text := range aliases {
		all[name] = &definition{text: text, expr: oslo.Parse(text)}
	}
	for action, text := range ironicDefaults() {
		all[prefix+action] = f.defaultOf(action, text)
	}
	for name, e := range f.Entries {
		all[name] = &definition{text: e.text(), source: e.File, expr: e.parse()}
	}

	set := oslo.Set{}
	for name, d := range all {
		action := strings.TrimPrefix(name, prefix)
		d.name = name
		d.resource = resourceOf(action)
		d.systemOnly = !f.AnyScope && needsSystemScope(action)
		d.traceSource(all)
		set[name] = d.expr
	}
	set.Link()
	return all
}

// defaultOf returns the definition of an action that the files do not name.
func (f Files) defaultOf(action, text string) *definition {
	former := formerName[action]
	e, overridden := f.Entries[prefix+former]
	if former != "" && overridden && e.passesOnTo(action) {
		return &definition{text: e.text(), source: e.File + ", as " + prefix + former, expr: e.parse()}
	}

	if f.OldDefaults && oldDefault[action] != "" {
		text += " or " + oldDefault[action]
		return &definition{text: text, source: "enforce_new_defaults = false", expr: oslo.Parse(text)}
	}
	return &definition{text: text, expr: oslo.Parse(text)}
}

// passesOnTo reports whether the override of a former name applies to an action. oslo.policy takes a mere copy of the old default for
// no override.
func (e Entry) passesOnTo(action string) bool {
	return !e.parse().Is(prefix+action) && !e.isOldDefault(action)
}

func (e Entry) isOldDefault(action string) bool {
	return reflect.DeepEqual(e.parse(), oslo.Parse(oldDefault[action]))
}

// traceSource marks a default that refers to a changed rule. The defaults have no cycle.
func (d *definition) traceSource(all map[string]*definition) {
	if d.source != "" {
		return
	}
	for _, name := range d.expr.References() {
		other := all[name]
		other.traceSource(all)
		if other.source != "" {
			d.source = other.source + ", through " + name
		}
	}
}
