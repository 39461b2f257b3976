// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package foreign

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Object is decoded JSON or YAML, or a row of a table.
type Object = map[string]any

// Machine is what an entry becomes.
type Machine struct {
	Values   Object // by column, with the entry's keys that had no translation; nil = the entry is left out
	Assumed  Object // the other tool's defaults, for columns that neither the entry nor a flag gives
	Warnings []string
	Err      error
}

// Format is the inventory of one tool.
type Format struct {
	Translate func(entries []Object) []Machine
	Use       func(entry Object) string // why a machine may be in use, or "" if it is free; nil = the format does not show that
	Caution   string                    // applies to every file
	NoBMC     string                    // how to add the BMC of a machine later; "" = each machine needs one
}

const (
	useUnknown   = `does not show which machines are in use: "provide" erases a machine's disks, so mark those with in_use`
	stillManaged = "must stop managing these machines before they are verified here, or both will switch their power"
)

// Recognize returns the format whose entries have these keys, or nil. keyed says that the file is a map from names to entries.
func Recognize(has map[string]bool, keyed bool) *Format {
	switch {
	case has["apiversion"] && has["kind"]:
		return &Format{Translate: metal3, Use: metal3Use, Caution: "Metal3 " + stillManaged}
	case has["system_id"] && has["power_type"]:
		return &Format{Translate: maas, Use: maasUse, Caution: "MAAS " + stillManaged, NoBMC: maasNoBMC}
	case has["pm_type"]:
		return &Format{Translate: each(tripleO), Caution: "TripleO's file " + useUnknown}
	case keyed && (has["nics"] || has["ipv4_address"] || has["host_groups"] || has["driver_info"]):
		return &Format{Translate: each(bifrost), Caution: "Bifrost's inventory " + useUnknown}
	case has["status"] && (has["oob_ip"] || has["tenant"] && has["site"] && has["role"]):
		return &Format{Translate: netBox, Use: netBoxUse}
	}
	return nil
}

// each translates entries that do not refer to one another. translate changes a copy of the entry.
func each(translate func(*Machine)) func([]Object) []Machine {
	return func(entries []Object) []Machine {
		machines := make([]Machine, len(entries))
		for i, entry := range entries {
			machines[i].Values = maps.Clone(entry)
			translate(&machines[i])
		}
		return machines
	}
}

// set fills a column, unless the value is empty or the entry has that column itself.
func (m *Machine) set(column string, value any) {
	if items, isList := value.([]any); value != nil && value != "" && (!isList || len(items) > 0) && m.Values[column] == nil {
		m.Values[column] = value
	}
}

// take removes a key and returns its value.
func (m *Machine) take(key string) any {
	value := m.Values[key]
	delete(m.Values, key)
	return value
}

// move turns keys into columns.
func (m *Machine) move(columns map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(columns)) {
		m.set(columns[key], m.take(key))
	}
}

func (m *Machine) warn(format string, args ...any) {
	m.Warnings = append(m.Warnings, fmt.Sprintf(format, args...))
}

func (m *Machine) leaveOut(why string) {
	m.Values, m.Warnings = nil, []string{"left out, because " + why}
}

// at returns the value below some keys, or nil.
func at(value any, keys ...string) any {
	for _, key := range keys {
		object, _ := value.(Object)
		value = object[key]
	}
	return value
}

// text is at for a scalar. It returns "" for anything else.
func text(value any, keys ...string) string {
	switch v := at(value, keys...).(type) {
	case nil, Object, []any:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	default:
		return fmt.Sprint(v)
	}
}

func list(value any, keys ...string) []any {
	items, _ := at(value, keys...).([]any)
	return items
}

// architecture returns the kernel's name for one like Debian's amd64/generic.
func architecture(name string) string {
	name, _, _ = strings.Cut(name, "/")
	if kernel := map[string]string{"amd64": "x86_64", "arm64": "aarch64", "ppc64el": "ppc64le"}[name]; kernel != "" {
		return kernel
	}
	return name
}

// hardwareType replaces the classic drivers of Ironic that older files name.
func hardwareType(driver string) string {
	switch driver = strings.ToLower(driver); {
	case strings.HasSuffix(driver, "_ipmitool"):
		return "ipmi"
	case strings.HasSuffix(driver, "_drac"):
		return "idrac"
	case driver == "fake_pxe" || driver == "fake_agent":
		return "manual-management"
	case driver == "fake":
		return "fake-hardware"
	}
	return driver
}
