// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// maxBIOSBytes bounds the cached settings, which must fit into one entry of the log.
const maxBIOSBytes = 360 << 10

func (m *machine) bios() (object, error) {
	o, err := m.optional(m.system.Link("Bios"))
	if o == nil {
		return nil, cmp.Or(err, m.unsupported("bios"))
	}
	return o, nil
}

// registry returns the descriptions of the BIOS attributes by name, as far as the BMC has them.
func (m *machine) registry(bios object) map[string]object {
	wanted, _, _ := strings.Cut(bios.Text("AttributeRegistry"), ".") // versions are spelled in several ways
	root, _ := m.get(m.Root)
	list, _ := m.collection(root.Link("Registries"))
	paths := slices.DeleteFunc(list.Links("Members"), func(p string) bool { return wanted == "" || !strings.Contains(p, wanted) })
	file, _ := m.optional(paths...)
	entries := map[string]object{}
	for _, location := range file.Objects("Location") {
		if len(entries) > 0 || !strings.HasPrefix(strings.ToLower(cmp.Or(location.Text("Language"), "en")), "en") {
			continue
		}
		var r engine.Response
		_ = m.whileBusy(func() (err error) { // without the registry, the BMC checks the values
			r, err = m.client.Do(m.ctx, m.by, engine.Request{Method: http.MethodGet, Path: resource.Path(location.Text("Uri")), Large: true})
			return err
		})
		for _, a := range r.Object.Objects("RegistryEntries", "Attributes") {
			entries[a.Text("AttributeName")] = a
		}
	}
	adoptDisplayNames(entries, bios.Object("Attributes"))
	return entries
}

func describe(name string, value any, entry object) node.BIOSSetting {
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
		Name: name, Value: text(value), Type: entry.Text("Type"),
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

// BIOSSettings reads the attributes in force, with what the registry says of them.
func (d driver) BIOSSettings(ctx context.Context, n *node.Node) ([]node.BIOSSetting, error) {
	return query(ctx, d, n, "get BIOS settings", (*machine).biosSettings)
}

func (m *machine) biosSettings() ([]node.BIOSSetting, error) {
	bios, err := m.bios()
	if err != nil {
		return nil, err
	}
	registry, attributes, size := m.registry(bios), bios.Object("Attributes"), 0
	all := []node.BIOSSetting{}
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		s := describe(name, attributes[name], registry[name])
		encoded, _ := json.Marshal(s) // plain fields
		if size += len(encoded); size > maxBIOSBytes {
			m.cfg.Logger.Warn("a BIOS has more settings than can be cached", "node", m.node.UUID, "found", len(attributes), "cached", len(all))
			break
		}
		all = append(all, s)
	}
	return all, nil
}

// convert checks a user's value and gives it the attribute's JSON type, by the registry or else by the current value.
func convert(s node.BIOSSetting, current, value any) (any, error) {
	_, wasNumber := current.(json.Number)
	_, wasBool := current.(bool)
	switch {
	case s.ReadOnly != nil && *s.ReadOnly:
		return nil, fmt.Errorf("%s is read-only", s.Name)
	case current != nil && s.Type != "Password" && text(current) == text(value): // whatever the registry says
		return current, nil
	case s.Type == "Enumeration" && !permits(s.Allowed, text(value)):
		return nil, fmt.Errorf("%s must be one of %s", s.Name, strings.Join(s.Allowed, ", "))
	case s.Type == "Boolean" || wasBool:
		if b, ok := boolean(value); ok {
			return b, nil
		}
		return nil, fmt.Errorf("%s must be true or false", s.Name)
	case s.Type == "Integer" || wasNumber:
		n, err := strconv.Atoi(text(value))
		if err != nil {
			return nil, fmt.Errorf("%s must be an integer", s.Name)
		}
		return n, between(s.Name, n, s.Lower, s.Upper)
	case s.Type == "" && current == nil:
		return value, nil
	default:
		return text(value), between("the length of "+s.Name, utf8.RuneCountInString(text(value)), s.Shortest, s.Longest)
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
