// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package enroll

import (
	"fmt"
	"maps"
	"slices"

	"ferrite/node"
)

// unusedHops warns of keys that lead to a blade, but not with the node's kind of bridging. Its commands would go to another machine.
func unusedHops(info map[string]any, reach node.Reach) []string {
	kind, _ := info[reach.Bridge].(string)
	for _, key := range slices.Sorted(maps.Keys(info)) {
		if info[key] == nil || info[key] == "" || slices.Contains(reach.Behind[kind], key) {
			continue
		}
		for _, keys := range reach.Behind {
			if slices.Contains(keys, key) {
				return []string{fmt.Sprintf("driver_info.%s has no effect, so commands may go to the chassis instead of the blade: "+
					"set %s to single, or to dual with the transit keys", key, reach.Bridge)}
			}
		}
	}
	return nil
}
