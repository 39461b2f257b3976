// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import "ferrite/client"

// doubt reports doubt about the data folder from the metrics, which need no login. A cluster's warnings include it already.
func (e *examination) doubt(s client.Cluster) {
	reported := len(s.Members) > 1 && s.Quorum
	if !reported && e.metrics.Count("conductor_doubt") > 0 {
		e.add(areaConductor.Warn("doubt", "the data folder may be older than the machines, so none is erased, deployed or reset", "no doubt",
			`read "ferrite doubt show", then run "ferrite doubt lift" (docs/guides/BACKUP.md)`))
	}
}
