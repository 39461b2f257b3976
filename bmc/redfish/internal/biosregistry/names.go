// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package biosregistry

import (
	"slices"

	"ferrite/bmc/redfish/resource"
)

// A registry gives each value of an enumeration a name and a display name. The standard puts the name into the Bios resource; some
// BIOSes, such as Supermicro's, put the display name there and take only that. The resource is believed.

// adoptDisplayNames swaps the two names in the entries of the attributes that use display names. Where the current value is both or
// neither, the majority of the other attributes decides.
func adoptDisplayNames(entries map[string]object, current object) {
	votes, majority := map[string]int{}, 0
	for name, entry := range entries {
		if current[name] == nil {
			continue
		}
		switch isName, isDisplay := hasValue(entry, "ValueName", current[name]), hasValue(entry, "ValueDisplayName", current[name]); {
		case isDisplay && !isName:
			votes[name] = 1
		case isName && !isDisplay:
			votes[name] = -1
		}
		majority += votes[name]
	}
	for name, entry := range entries {
		if votes[name] < 0 || votes[name] == 0 && majority <= 0 {
			continue
		}
		for _, v := range entry.Objects("Value") {
			if v.Text("ValueDisplayName") != "" {
				v["ValueName"], v["ValueDisplayName"], v[keySwapped] = v["ValueDisplayName"], v["ValueName"], true
			}
		}
	}
}

const keySwapped = "swapped"

func hasValue(entry object, key string, value any) bool {
	return slices.ContainsFunc(entry.Objects("Value"), func(v object) bool { return v.Text(key) == resource.Text(value) })
}

// spelled returns a value as the resource spells it, so that the registry's own name for it can be given too.
func spelled(entry object, current, value any) any {
	if hasValue(entry, "ValueName", value) || current != nil && resource.Text(current) == resource.Text(value) {
		return value
	}
	for _, v := range entry.Objects("Value") {
		if v.Bool(keySwapped) && v.Text("ValueDisplayName") == resource.Text(value) {
			return v.Text("ValueName")
		}
	}
	return value
}
