// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// NeedsNewerUpdate reports whether an image of a firmware update has a key or value for which an owner up to 0.3.0 would fail the flow.
func (m SetProvision) NeedsNewerUpdate() bool {
	for _, st := range slices.Concat(m.CleanSteps, m.ServiceSteps, m.DeploySteps) {
		images, _ := st.Args["settings"].([]any)
		if st.is("management", "update_firmware") {
			images, _ = st.Args["firmware_images"].([]any)
		} else if !st.is("firmware", "update") {
			continue
		}
		if slices.ContainsFunc(images, isNewerImage) {
			return true
		}
	}
	return false
}

func isNewerImage(item any) bool {
	entry, _ := item.(map[string]any)
	hasNewKey := entry["version"] != nil || entry["targets"] != nil || entry["parameters"] != nil
	return hasNewKey || entry["source"] == "upload" || IsInventoryName(str(entry["component"]))
}
