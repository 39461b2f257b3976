// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"testing"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/node"
)

func TestFirmwareWaitsForThreeAnswersInARow(t *testing.T) {
	t.Parallel()
	r := newRig(t, "hpe", func(c *Config) { c.PollInterval = 0 })
	next := func(st node.StepSpec) []node.StepSpec {
		return must(r.FollowStep(t.Context(), r.n, st, "task")).Learned.Then
	}
	st := next(spec("firmware.await_version", object{"component": "bmc", "before": "old"}))[0]
	equal(t, "after the new version", st, stableSpec("bmc", 1, 0))

	r.bmc.SetFault(simredfish.Half)
	st = next(st)[0]
	equal(t, "still waiting", must(r.FollowStep(t.Context(), r.n, st, "task")).Task, "task")
	_, err := r.FollowStep(t.Context(), r.n, stableSpec("bmc", 1, maxOutages-1), "task")
	says(t, err, "stopped answering 5 times")

	r.bmc.SetFault("")
	equal(t, "steps after three more answers", len(next(next(next(st)[0])[0])), 0)
}
