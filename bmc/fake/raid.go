// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fake

import (
	"fmt"
	"slices"
	"time"

	"ferrite/node"
)

// maxDiskGB is the size of a logical disk with size_gb "MAX".
const maxDiskGB = 1000.0

// raid is the node's raid_config after a step of the fake RAID controller.
func raid(n *node.Node, s node.StepSpec) (map[string]any, error) {
	if s.Step == "delete_configuration" {
		return map[string]any{}, nil
	}
	target, source := n.TargetRaidConfig, "the node's target_raid_config"
	if s.Step == "apply_configuration" {
		target, _ = s.Args["raid_config"].(map[string]any)
		source = "the argument raid_config"
	}
	wanted, _ := target["logical_disks"].([]any)
	var disks []any
	for i, item := range wanted {
		disk, _ := item.(map[string]any)
		if disk["raid_level"] == nil || disk["size_gb"] == nil {
			return nil, fmt.Errorf("raid.%s: logical_disks[%d] of %s needs raid_level and size_gb", s.Step, i, source)
		}
		option := "create_nonroot_volumes"
		if root, _ := disk["is_root_volume"].(bool); root {
			option = "create_root_volume"
		}
		if disabled(s, option) {
			continue
		}
		if disk["size_gb"] == "MAX" {
			disk = node.With(disk, "size_gb", maxDiskGB)
		}
		disks = append(disks, disk)
	}
	if len(disks) == 0 {
		return nil, fmt.Errorf("raid.%s: wanted logical_disks to create in %s, found none", s.Step, source)
	}
	if existing, _ := n.RaidConfig["logical_disks"].([]any); disabled(s, "delete_existing") {
		disks = slices.Concat(existing, disks)
	}
	return map[string]any{"logical_disks": disks, "last_updated": time.Now().UTC().Format("2006-01-02 15:04:05.000000")}, nil
}

// disabled reports whether a step's argument is given as false.
func disabled(s node.StepSpec, arg string) bool {
	on, given := s.Args[arg].(bool)
	return given && !on
}
