// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import "ferrite/cluster/conductor"

// bootFiles checks the files that the settings name by architecture. It only warns: machines may reach a source that this one does not.
func (e *examination) bootFiles() {
	const check = "boot files by architecture"
	if !e.valid {
		return
	}
	count, flaws := conductor.CheckFilesByArch(e.cfg)
	for _, flaw := range flaws {
		e.add(areaFiles.Warn(check, flaw.Error(), "programs for each architecture of the settings", "see Architectures in docs/guides/BOOT.md"))
	}
	if count > 0 && len(flaws) == 0 {
		e.add(areaFiles.OK(check, "%d are named, and none is missing or built for another", count))
	}
}
