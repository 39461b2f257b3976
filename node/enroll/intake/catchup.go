// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package intake

import (
	"maps"
	"slices"
	"strings"

	"ferrite/node"
)

// catchUp serves a copy that was verified before its takeover, and may since have been changed on either side. Of the fields that say
// whose it is and what happens to its disks, it gets those that it lacks. A value of its own stays, and is named.
func (t takeover) catchUp() {
	n := t.n
	fields, kept := lacking("", only(t.a.Node, "owner", "resource_class", "automated_clean"),
		map[string]any{"owner": n.PlacedOwner, "resource_class": n.ResourceClass, "automated_clean": n.AutomatedClean})

	given, _ := t.a.Node["properties"].(map[string]any)
	properties, keptProperties := lacking("properties.", given, n.Properties)
	kept = append(kept, keptProperties...)

	t.patch(slices.Concat(set("/", fields), set("/properties/", properties)))
	if len(kept) > 0 {
		t.warn("The node keeps its own " + strings.Join(kept, ", ") + ", although Ironic has another value. Compare the two.")
	}
}

// mayLagBehind reports whether the node is a verified copy at rest, which has had no instance or erasure of Ferrite's.
func (t takeover) mayLagBehind() bool {
	atRest := slices.Contains([]node.State{node.Manageable, node.AdoptFailed, node.Active}, t.n.ProvisionState)
	return atRest && (t.hasCopyMark() || t.n.Newcomer != "")
}

// lacking returns the given values for which none is stored, and the names of those that differ.
func lacking(prefix string, given, stored map[string]any) (missing map[string]any, differing []string) {
	missing = map[string]any{}
	for _, key := range slices.Sorted(maps.Keys(given)) {
		switch {
		case given[key] == nil, sameJSON(given[key], stored[key]):
		case sameJSON(stored[key], nil), stored[key] == "":
			missing[key] = given[key]
		default:
			differing = append(differing, prefix+key)
		}
	}
	return missing, differing
}
