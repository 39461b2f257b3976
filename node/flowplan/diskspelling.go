// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flowplan

import (
	"fmt"
	"maps"
	"slices"

	"ferrite/node/rootdevice"
)

// ProblemSkipList is the kind of a problem with the way in which a protection is written. Its reason names no disk.
const ProblemSkipList ProblemKind = "unclear protection"

// checkSpelling refuses work on disks while a key looks like a list of protected disks, and is none (D2).
func (p *planner) checkSpelling() {
	const right = "properties." + rootdevice.SkipKey
	fields := map[string]map[string]any{
		"properties": p.n.Properties, "extra": p.n.Extra, "driver_info": p.n.DriverInfo, "instance_info": p.n.InstanceInfo,
	}

	for _, field := range slices.Sorted(maps.Keys(fields)) {
		for _, key := range slices.Sorted(maps.Keys(fields[field])) {
			if !rootdevice.ResemblesSkipKey(key) || field+"."+key == right {
				continue
			}
			p.report(ProblemSkipList, "", unprotected, fmt.Sprintf("%s.%.80s protects no disk. Move it to %s, or remove it", field, key, right))
			if field == "instance_info" { // a tear down would remove the key, and the next cleaning would erase the disk
				p.problems[len(p.problems)-1].Deferred = false
			}
			break
		}
	}
}
