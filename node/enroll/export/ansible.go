// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package export

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/hostaddr"
)

// maxKeyBytes is below the 1024 characters that YAML allows a key without a question mark.
const maxKeyBytes = 1000

var notInGroup = regexp.MustCompile(`[^a-z0-9_]+`)

// Inventory collects the hosts of an inventory in Ansible's YAML format.
type Inventory struct {
	drivers node.Catalog

	fields, variables []string // each field becomes the variable at its index

	hosts  bytes.Buffer
	groups map[string]map[string]bool
}

// NewInventory begins an inventory. Each of the further fields becomes a variable, as extra.rack becomes ferrite_extra_rack.
func NewInventory(drivers node.Catalog, further ...string) *Inventory {
	v := &Inventory{drivers: drivers, fields: slices.Concat(ansibleVariables, further), groups: map[string]map[string]bool{}}
	for _, field := range v.fields {
		v.variables = append(v.variables, "ferrite_"+notInGroup.ReplaceAllString(strings.ToLower(field), "_"))
	}
	return v
}

// Add appends a host. Users' keys stay below ferrite_extra and ferrite_properties, so none can set how Ansible connects.
func (v *Inventory) Add(n map[string]any, ports []Port) {
	name, vars := v.enter(n, ports)

	fmt.Fprintf(&v.hosts, "    %q:\n", name)
	for _, key := range sortedKeys(vars) {
		line := append(append(append(v.hosts.AvailableBuffer(), "      "...), key...), ": "...)
		v.hosts.Write(append(appendYAML(line, vars[key]), '\n'))
	}
}

// enter puts a host into its groups, and returns its name and its variables.
func (v *Inventory) enter(n map[string]any, ports []Port) (string, map[string]any) {
	name := cmp.Or(textOf(n["name"]), textOf(n["uuid"]))
	login := map[string]any{"bmc": n["bmc"], "driver_info": n["driver_info"], "power_interface": n["power_interface"]}
	addLogin(login, v.drivers)
	var macs, ips []any
	for _, port := range ports {
		macs = append(macs, port.address)
	}
	vars := make(map[string]any, len(v.fields)+4)
	vars["ferrite_bmc"] = login["bmc"]
	for _, a := range hostaddr.Addresses(hostaddr.OfInstance(objectOf(n["network_data"]), objectOf(n["instance_info"]))) {
		if ips = append(ips, a.IP.String()); len(ips) == 1 {
			vars["ansible_host"] = a.IP.Addr().String()
		}
	}
	vars["ferrite_macs"], vars["ferrite_ips"] = macs, ips
	for i, field := range v.fields {
		vars[v.variables[i]] = n[field]
	}

	extra := objectOf(n["extra"])
	v.join(name, "state", n["provision_state"])
	v.join(name, "class", n["resource_class"])
	v.join(name, "instance", n["instance_name"]) // a tenant chooses it, so it must not name any other group
	v.join(name, "site", extra["site"])
	v.join(name, "rack", extra["rack"])
	for _, trait := range listOf(n["traits"]) {
		v.join(name, "trait", trait)
	}
	return name, vars
}

// join puts a host into a group like rack_r07.
func (v *Inventory) join(host, kind string, value any) {
	if value == nil || value == "" {
		return
	}
	group := fmt.Sprintf("%s_%.255s", kind, notInGroup.ReplaceAllString(strings.ToLower(fmt.Sprint(value)), "_"))
	if v.groups[group] == nil {
		v.groups[group] = map[string]bool{}
	}
	v.groups[group][host] = true
}

// mayBeTemplate reports whether Ansible could evaluate a text. A line "#jinja2" can choose other marks than braces.
func mayBeTemplate(text string) bool {
	return strings.Contains(text, "{") || strings.Contains(text, "#jinja2")
}

// isTypeMark reports whether a key gives its object another type in Ansible's JSON.
func isTypeMark(key string) bool { return strings.HasPrefix(key, "__ansible_") }

// appendYAML writes a value on one line. It is written by hand because a YAML library leaves characters that steer a terminal as they
// are, while each escape of Go is also one of YAML.
func appendYAML(b []byte, value any) []byte {
	switch v := value.(type) {
	case nil:
		return append(b, "null"...)
	case string:
		if mayBeTemplate(v) {
			b = append(b, "!unsafe "...)
		}
		return strconv.AppendQuote(b, v)
	case []any:
		b = append(b, '[')
		for _, item := range v {
			b = append(appendYAML(b, item), ", "...)
		}
		return append(bytes.TrimSuffix(b, []byte(", ")), ']')
	case map[string]any:
		b = append(b, '{')
		for _, key := range sortedKeys(v) {
			if isTypeMark(key) {
				continue
			}
			name := appendYAML(nil, key)
			if len(name) > maxKeyBytes {
				b = append(b, "? "...)
			}
			b = append(appendYAML(fmt.Appendf(b, "%s: ", name), v[key]), ", "...)
		}
		return append(bytes.TrimSuffix(b, []byte(", ")), '}')
	}
	return fmt.Append(b, value)
}

// Write prints the inventory.
func (v *Inventory) Write(w io.Writer) error {
	var groups bytes.Buffer
	for _, group := range slices.Sorted(maps.Keys(v.groups)) {
		fmt.Fprintf(&groups, "%s:\n  hosts:\n", group)
		for _, host := range slices.Sorted(maps.Keys(v.groups[group])) {
			fmt.Fprintf(&groups, "    %q:\n", host)
		}
	}
	_, err := io.Copy(w, io.MultiReader(strings.NewReader("all:\n  hosts:\n"), &v.hosts, &groups))
	return err
}
