// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"ferrite/internal/text/cell"
	"ferrite/internal/text/textfile"
	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/node/rootdevice"
)

// body is a node's fields, built from keys in several forms: bmc, driver_info.ipmi_address and an object driver_info reach one member.
type body map[string]any

// set stores a value under a key of [Key], other than those of logins and ports.
func (b body) set(key string, value any) error {
	field, member, dotted := strings.Cut(key, ".")
	if object, ok := value.(map[string]any); ok && readMembers[key] != nil && len(object) > 0 {
		for _, member := range slices.Sorted(maps.Keys(object)) {
			if err := b.setPath(pathOf(key, memberKey(key, member)), object[member]); err != nil {
				return err
			}
		}
		return nil
	}
	if !dotted {
		return b.setPath([]string{key}, value)
	} else if member == "" {
		return fmt.Errorf("%.60q: wanted a name on both sides of the dot, like extra.rack", key)
	}
	return b.setPath(pathOf(field, member), value)
}

// isObjectText reports whether a cell holds a whole object as JSON under a plain heading, as in a report of chosen fields.
func isObjectText(key string, value any) bool {
	text, _ := value.(string)
	return (readMembers[key] != nil || key == "network_data") && strings.HasPrefix(text, "{")
}

func (b body) setJSON(key, text string) error {
	object, err := wire.DecodeObject([]byte(text))
	if err != nil { // it could quote a password
		return fmt.Errorf("%s: wanted a JSON object, or one column for each member", key)
	}
	return b.set(key, object)
}

// pathOf splits a member at its first dot if Ferrite reads an object there. In any other member a dot is a character, as in
// extra.example.org/team.
func pathOf(field, member string) []string {
	name, rest, dotted := strings.Cut(member, ".")
	if dotted && (holdsHints(field, name) || name == "capabilities" && (field == "properties" || field == "instance_info")) {
		return []string{field, name, rest}
	}
	return []string{field, member}
}

func (b body) setPath(path []string, value any) (err error) {
	if len(path) > 2 && path[0] == "properties" && path[1] == "capabilities" {
		return errors.New("properties.capabilities is one text, like boot_mode:uefi,secure_boot:true: it has no members")
	}
	if len(path) == 2 {
		if value, err = structured(path[0], path[1], value); err != nil {
			return err
		}
	}
	for _, name := range slices.Backward(path[1:]) {
		value = map[string]any{name: value}
	}
	b[path[0]], err = merge(b[path[0]], value, path[0])
	return err
}

// merge unites two values without changing either. It refuses to choose between different ones, and quotes neither.
func merge(old, value any, key string) (any, error) {
	into, wasObject := old.(map[string]any)
	from, isObject := value.(map[string]any)
	switch {
	case old == nil || reflect.DeepEqual(old, value):
		return value, nil
	case !wasObject || !isObject:
		return nil, fmt.Errorf("%.80s is given twice, with different values: keep one of the columns", key)
	}
	into = maps.Clone(into)
	for _, member := range slices.Sorted(maps.Keys(from)) {
		merged, err := merge(into[member], from[member], key+"."+member)
		if err != nil {
			return nil, err
		}
		into[member] = merged
	}
	return into, nil
}

// overlay applies the values of a row to the defaults. A member is replaced whole: a row's disk hints do not mix with the default ones.
func (b body) overlay(row body) {
	for field, value := range row {
		if object, ok := value.(map[string]any); ok {
			merged := map[string]any{}
			defaults, _ := b[field].(map[string]any)
			maps.Copy(merged, defaults)
			maps.Copy(merged, object)
			value = merged
		}
		b[field] = value
	}
}

// structured decodes the JSON in a cell whose member is an object or a list of disk hints.
func structured(field, member string, value any) (any, error) {
	if !holdsHints(field, member) {
		return value, nil
	}
	if text, ok := value.(string); ok && (strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")) {
		if err := textfile.CheckJSON([]byte(text)); err != nil {
			return nil, fmt.Errorf("%s.%s: %s", field, member, strings.TrimPrefix(err.Error(), "line 1, "))
		}
		object, err := wire.DecodeObject([]byte(`{"value":` + text + "}"))
		if err != nil {
			return nil, fmt.Errorf("%s.%s: %w", field, member, err)
		}
		value = object["value"]
	}
	if hints, ok := value.(map[string]any); ok {
		lower := map[string]any{}
		for name, hint := range hints {
			lower[folded(name)] = hint
		}
		if len(lower) == len(hints) { // otherwise checkHints names the second spelling
			value = lower
		}
	}
	return value, nil
}

// checkHints refuses disk hints that the agent would refuse or ignore. They choose the disk that is overwritten.
func (b body) checkHints() error {
	properties, _ := b["properties"].(map[string]any)
	instance, _ := b["instance_info"].(map[string]any)
	for _, field := range []string{"properties", "instance_info"} {
		object, _ := b[field].(map[string]any)
		if text, ok := object[rootdevice.HintsKey].(string); ok && text != "" {
			hint := "serial"
			if strings.HasPrefix(text, "/dev/disk/by-path/") {
				hint = "by_path"
			} else if strings.HasPrefix(text, "/dev/") {
				hint = "name"
			}
			example, _ := json.Marshal(map[string]string{hint: fmt.Sprintf("%.60s", text)}) // strings always encode
			return fmt.Errorf("%s.root_device is the text %.60q: wanted hints that say what it is, like %s", field, text, example)
		}
		hints, _ := object[rootdevice.HintsKey].(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(hints)) {
			if text, _ := hints[name].(string); cell.Rounded(text) {
				return fmt.Errorf("%s.root_device.%.40s is %.40q, which a spreadsheet has rounded: format the column as text and enter it again", field, name, text)
			}
		}
	}
	return cmp.Or(rootdevice.Check(properties, nil), rootdevice.Check(nil, instance))
}

// warnings name the members that will not do what their names promise: secrets that the API shows, and settings that nothing reads.
func (b body) warnings(reach node.Reach) (all []string) {
	info, _ := b["driver_info"].(map[string]any)
	all = unusedHops(info, reach)
	for _, field := range []string{"driver_info", "extra", "instance_info", "properties"} {
		object, _ := b[field].(map[string]any)
		for _, member := range slices.Sorted(maps.Keys(object)) {
			if why := misplaced(field, member, reach); why != "" {
				all = append(all, fmt.Sprintf("%s.%.40s %s", field, member, why))
			} else if path := shownSecret(field, member, object[member]); path != "" {
				all = append(all, fmt.Sprintf("%s.%.80s seems to hold a secret, and the API shows it to everybody who may read the node; "+
					"the BMC's password belongs in bmc_password", field, path))
			}
		}
	}
	return all
}

// shownSecret returns the path of a member that looks secret and is not masked in answers, or "".
func shownSecret(field, member string, value any) string {
	switch masks := field == "driver_info" || field == "instance_info"; {
	case masks && node.SecretKey(member):
		return ""
	case LooksSecret(member):
		return member
	}
	object, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(object)) {
		if path := shownSecret(field, name, object[name]); path != "" {
			return member + "." + path
		}
	}
	return ""
}

// misplaced says why a member that looks like a setting has no effect; "" = it has one, or is a note.
func misplaced(field, member string, reach node.Reach) string {
	name := folded(member)
	head, _, _ := strings.Cut(name, ".")
	prefix := strings.TrimSuffix(reach.Address, "address")
	switch reads := readMembers[field].MatchString(member); {
	case nearRootDevice.MatchString(name) && !reads && (field != "extra" || head == rootdevice.HintsKey):
		return "does not choose a disk: use properties.root_device"
	case rootdevice.ResemblesSkipKey(head) && !reads:
		return "protects no disk: use properties." + rootdevice.SkipKey
	case !reads && name != member && readMembers[field].MatchString(name):
		return "is stored as it is spelled, but Ferrite reads " + field + "." + name
	case field == "extra" && !LooksSecret(member) && readMembers["driver_info"].MatchString(name):
		return "is only a note: the setting is driver_info." + name
	case field == "driver_info" && prefix != "" && strings.HasPrefix(member, prefix) && reach.Keys[member] == "" && !LooksSecret(member):
		return `is no key that the driver reads: "baremetal driver property list" names them`
	}
	return ""
}
