// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"

	"ferrite/internal/text/prose"
)

// healthLag warns if the conductor's health checks do not keep their interval.
func (e *examination) healthLag() {
	const advice = "if machines were just added, wait for their first checks; otherwise raise health_check_interval, or add a conductor (docs/guides/PROBLEMS.md)"
	late := e.metrics.Count("conductor_health_late_nodes")
	if late == 0 {
		return
	}

	lag := e.metrics.Count("conductor_health_lag_seconds")
	found := fmt.Sprintf("the checks of %s of this conductor are over an interval late, by up to %s", prose.Count(late, "node"), seconds(float64(lag)))
	e.add(areaConductor.Warn("health lag", found, "each node checked every health_check_interval", advice))
}
