// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"fmt"
	"maps"
	"slices"

	"ferrite/internal/host/cpuarch"
	"ferrite/node"
)

// CheckSettingsByArch reports the files of settings like deploy_kernel_by_arch that this conductor cannot read or that were built for
// another architecture, and the boot programs that their ARM64 machines lack. It does not ask Glance.
func (s *Server) CheckSettingsByArch(settings map[string][]string) (flaws []error) {
	arm64 := false
	for _, setting := range slices.Sorted(maps.Keys(settings)) {
		for _, pair := range settings[setting] {
			arch, source := cpuarch.Split(pair)
			arm64 = arm64 || arch == cpuarch.ARM64
			if node.GlanceID(source) != "" {
				continue
			}
			if err := s.Cache.Reachable(source); err != nil {
				flaws = append(flaws, fmt.Errorf("%s for %s: %w", setting, arch, err))
			} else if built := s.Cache.Architecture(source); cpuarch.Conflict(built, arch) {
				flaws = append(flaws, fmt.Errorf("%s for %s: %s is for %s", setting, arch, node.MaskURLs(source), built))
			}
		}
	}
	if arm64 {
		flaws = append(flaws, s.missingForARM64()...)
	}
	return flaws
}
