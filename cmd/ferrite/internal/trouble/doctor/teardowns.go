// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"

	"ferrite/client"
	"ferrite/internal/text/hostrange"
)

// teardownLimit reports the limit on teardowns. The metrics need no login; only the comparison with other conductors does.
func (e *examination) teardownLimit() {
	const check = "teardown limit"
	if _, known := e.metrics.Value("conductor_teardown_limit"); !known {
		return // an older version, or metrics that could not be read, which is reported
	}
	switch limit := e.metrics.Count("conductor_teardown_limit"); {
	case limit == 0:
		e.add(areaConductor.Warn(check, "off: one mistake can erase all machines in use", "a limit",
			"remove max_teardowns_per_hour: 0 from all conductors and restart them (docs/guides/REFUSALS.md)"))
	case e.metrics.Count("conductor_teardown_limit_tripped") > 0:
		e.add(areaConductor.Fail(check, fmt.Sprintf("the limit of %d in an hour has tripped, so the teardowns that it counts are refused", limit), "teardowns within the limit",
			`find and stop the cause, then run "ferrite teardown-limit lift" (docs/guides/REFUSALS.md)`))
	default:
		e.add(areaConductor.OK(check, "%d of %d in an hour", e.metrics.Count("conductor_teardown_limit_counted"), limit))
	}
	var l client.TeardownLimit
	_, _ = e.api.json(e.ctx, "/v1/x/teardown-limit", &l) // readings reports a missing login
	var without, other []string
	for _, c := range l.Differing {
		if c.Limit == 0 {
			without = append(without, c.Conductor)
		} else {
			other = append(other, c.Conductor)
		}
	}
	const wanted = "the same limit on all conductors"
	if len(without) > 0 {
		e.add(areaConductor.Warn("teardown gap", "no limit on "+hostrange.Fold(without)+": requests sent there for nodes that they own are neither counted nor refused", wanted,
			"give them the same release and the same max_teardowns_per_hour; until then, drain them or send them no requests"))
	}
	if len(other) > 0 {
		e.add(areaConductor.Warn("other limits", "another max_teardowns_per_hour on "+hostrange.Fold(other), wanted, "set the same max_teardowns_per_hour on all conductors and restart them"))
	}
}
