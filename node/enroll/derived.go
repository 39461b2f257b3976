// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"ferrite/node/inventory/wire"
)

// isDerived reports whether a column is turned into other fields, or into another part of the arrival.
func isDerived(key string) bool {
	return IsAddressKey(key) || holdsBMCMAC(key) || slices.Contains([]string{"in_use", "traits", "maintenance_reason", "serial", StampColumn}, key)
}

// words returns a scalar as text, and a list with blanks between its items.
func words(value any) string {
	switch v := value.(type) {
	case nil:
		return ""
	case float64:
		return strconv.FormatFloat(v, 'f', -1, 64)
	case []any:
		items := make([]string, len(v))
		for i, item := range v {
			items[i] = words(item)
		}
		return strings.Join(items, " ")
	}
	return fmt.Sprint(value)
}

// readDerived applies the columns of isDerived to the body.
func (m *Machine) readDerived(r Record, defaults map[string]any) (err error) {
	values := map[string]any{}
	maps.Copy(values, defaults)
	maps.Copy(values, r.Values)
	for key, value := range r.assumed {
		if values[key] == nil && values["ip"] != nil {
			values[key], m.Warnings = value, append(m.Warnings, fmt.Sprintf("%s is not given, so it is %v as in the tool that wrote the file", key, value))
		}
	}
	if m.Traits, err = parseTraits(values["traits"]); err != nil {
		return err
	}
	m.maintenance = words(values["maintenance_reason"])
	m.Serial = serialOf(values)
	if use := words(values["in_use"]); !MeansFree(use) {
		m.hold(fmt.Sprintf("%.200s", use))
	}
	if m.maintenance != "" {
		m.Body["maintenance"] = true
	}
	if r.Origin != nil && (m.maintenance != "" || len(m.Traits) > 0) {
		return errors.New("traits, in_use and maintenance_reason cannot be set for nodes from Ironic, which keep their own")
	}
	return m.readAddress(values)
}

// betweenItems matches what stands between the items of a list, also in a report that has them as JSON.
var betweenItems = regexp.MustCompile(`[\s,;|"\[\]]+`)

func parseTraits(value any) ([]string, error) {
	var traits []any
	for _, trait := range strings.Fields(betweenItems.ReplaceAllString(words(value), " ")) {
		traits = append(traits, strings.ToUpper(trait))
	}
	return wire.ParseTraits(traits)
}

// Unverified says why a machine must stay in state enroll; "" = its BMC login may be verified.
func (m *Machine) Unverified() string {
	switch {
	case m.notMarked != "":
		return "in use by the file, but not marked"
	case m.InUse != "":
		return "in use"
	case m.lacksBMC:
		return "no BMC address"
	}
	return ""
}
