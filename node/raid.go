// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "reflect"

// learnRAID records a RAID configuration. Its root volume becomes the disk that images are written to.
func (s *step) learnRAID(config map[string]any) {
	n := s.n
	if old := rootVolume(n.RaidConfig)["root_device_hint"]; old != nil && reflect.DeepEqual(old, n.Properties["root_device"]) {
		n.Properties = Without(n.Properties, "root_device") // that volume may be gone
	}
	n.RaidConfig = config
	root := rootVolume(config)
	if hint, ok := root["root_device_hint"].(map[string]any); ok {
		n.Properties = With(n.Properties, "root_device", hint)
	}
	if gb, ok := root["size_gb"].(float64); ok && gb > 0 {
		n.Properties = With(n.Properties, "local_gb", gb)
	}
}

func rootVolume(config map[string]any) map[string]any {
	disks, _ := config["logical_disks"].([]any)
	for _, item := range disks {
		if disk, _ := item.(map[string]any); disk["is_root_volume"] == true {
			return disk
		}
	}
	return nil
}
