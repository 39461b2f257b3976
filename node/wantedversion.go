// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// WantsFirmwareVersion reports whether an entry of a firmware update has the key version. An older owner fails the flow for that key.
func (m SetProvision) WantsFirmwareVersion() bool {
	return slices.ContainsFunc(slices.Concat(m.CleanSteps, m.ServiceSteps, m.DeploySteps), func(st StepSpec) bool {
		entries, _ := st.Args["settings"].([]any)
		return st.is("firmware", "update") && slices.ContainsFunc(entries, func(item any) bool {
			entry, _ := item.(map[string]any)
			return entry["version"] != nil
		})
	})
}
