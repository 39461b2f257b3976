// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package biosregistry

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

type object = resource.Object

// Registry describes the attributes of one BIOS.
type Registry struct {
	entries map[string]object // by name, as far as the BMC has them
	current object            // the values in force
}

// Read finds the registry of a Bios resource below the service root. The function download reads its file, which is large.
func Read(r resource.Reader, rootPath string, bios object, download func(path string) object) Registry {
	wanted, _, _ := strings.Cut(bios.Text("AttributeRegistry"), ".") // versions are spelled in several ways
	root, _ := r.Get(rootPath)
	list, _ := r.Collection(root.Link("Registries"))
	paths := slices.DeleteFunc(list.Links("Members"), func(p string) bool { return wanted == "" || !strings.Contains(p, wanted) })
	file, _ := r.Optional(paths...)
	entries := map[string]object{}
	for _, location := range file.Objects("Location") {
		if len(entries) > 0 || !strings.HasPrefix(strings.ToLower(cmp.Or(location.Text("Language"), "en")), "en") {
			continue
		}
		for _, a := range download(resource.Path(location.Text("Uri"))).Objects("RegistryEntries", "Attributes") {
			entries[a.Text("AttributeName")] = a
		}
	}
	adoptDisplayNames(entries, bios.Object("Attributes"))
	return Registry{entries, bios.Object("Attributes")}
}

// Describe returns a setting with its current value, unless that is a password.
func (r Registry) Describe(name string) node.BIOSSetting {
	entry := r.entries[name]
	number := func(key string) *int {
		if n, err := strconv.Atoi(entry.Text(key)); err == nil {
			return &n
		}
		return nil
	}
	flag := func(key string) *bool {
		if b, ok := entry[key].(bool); ok {
			return &b
		}
		return nil
	}
	s := node.BIOSSetting{
		Name: name, Value: resource.Text(r.current[name]), Type: entry.Text("Type"),
		Lower: number("LowerBound"), Upper: number("UpperBound"), Shortest: number("MinLength"), Longest: number("MaxLength"),
		ReadOnly: flag("ReadOnly"), Reset: flag("ResetRequired"), Unique: flag("IsSystemUniqueProperty"),
	}
	for _, v := range entry.Objects("Value") {
		s.Allowed = append(s.Allowed, cmp.Or(v.Text("ValueName"), v.Text("ValueDisplayName")))
	}
	if s.Type == "Password" {
		s.Value = ""
	}
	return s
}

// Defaults returns the default values that the registry names.
func (r Registry) Defaults() resource.Object {
	defaults := object{}
	for name, entry := range r.entries {
		if entry["DefaultValue"] != nil {
			defaults[name] = spelled(entry, nil, entry["DefaultValue"])
		}
	}
	return defaults
}

// Convert turns a user's settings into attributes, and also returns those that can be read back, which passwords cannot. Each invalid
// setting has an entry in names and in problems.
func (r Registry) Convert(settings []object) (wanted, readable map[string]any, names, problems []string) {
	wanted, readable = map[string]any{}, map[string]any{}
	registry, current := r.entries, r.current
	for _, s := range settings {
		name := s.Text("name")
		if registry[name].Bool("ReadOnly") && current[name] != nil && resource.Text(current[name]) == resource.Text(s["value"]) {
			continue // so that all that was read can be written back
		}
		value, err := convert(r.Describe(name), current[name], spelled(registry[name], current[name], s["value"]))
		if len(registry) > 0 && len(current) > 0 && registry[name] == nil && !current.Has(name) {
			err = fmt.Errorf("%s is not a setting of this BIOS", name)
		}
		if err != nil {
			names, problems = append(names, name), append(problems, err.Error())
		}
		if wanted[name] = value; registry[name].Text("Type") != "Password" && (current[name] != nil || !current.Has(name)) {
			readable[name] = resource.Text(value)
		}
	}
	return wanted, readable, names, problems
}

// convert checks a user's value and gives it the attribute's JSON type, by the registry or else by the current value.
func convert(s node.BIOSSetting, current, value any) (any, error) {
	_, wasNumber := current.(json.Number)
	_, wasBool := current.(bool)
	switch {
	case s.ReadOnly != nil && *s.ReadOnly:
		return nil, fmt.Errorf("%s is read-only", s.Name)
	case current != nil && s.Type != "Password" && resource.Text(current) == resource.Text(value): // whatever the registry says
		return current, nil
	case s.Type == "Enumeration" && !resource.Permits(s.Allowed, resource.Text(value)):
		return nil, fmt.Errorf("%s must be one of %s", s.Name, strings.Join(s.Allowed, ", "))
	case s.Type == "Boolean" || wasBool:
		if b, ok := resource.Boolean(value); ok {
			return b, nil
		}
		return nil, fmt.Errorf("%s must be true or false", s.Name)
	case s.Type == "Integer" || wasNumber:
		n, err := strconv.Atoi(resource.Text(value))
		if err != nil {
			return nil, fmt.Errorf("%s must be an integer", s.Name)
		}
		return n, between(s.Name, n, s.Lower, s.Upper)
	case s.Type == "" && current == nil:
		return value, nil
	default:
		return resource.Text(value), between("the length of "+s.Name, utf8.RuneCountInString(resource.Text(value)), s.Shortest, s.Longest)
	}
}

func between(what string, n int, least, most *int) error {
	if least != nil && n < *least {
		return fmt.Errorf("%s must be at least %d", what, *least)
	}
	if most != nil && n > *most {
		return fmt.Errorf("%s must be at most %d", what, *most)
	}
	return nil
}
