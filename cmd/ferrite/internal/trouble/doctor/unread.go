// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"net/http"

	"ferrite/client"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

// unreadSources names the nodes whose health is unknown because a log or a part cannot be read. Each source is one finding.
func (e *examination) unreadSources() {
	const check, wanted = "health checks", "BMCs whose logs and parts can be read"
	if e.fleet == nil || e.fleet.Nodes == 0 { // a fleet that cannot be read is reported already
		return
	}
	var report client.ProblemReport
	status, err := e.api.json(e.ctx, "/v1/x/problems?limit=0", &report)
	if err != nil && status != http.StatusNotFound {
		e.add(areaConductor.Warn(check, fmt.Sprintf("not checked: %v", err), wanted, "run doctor again, as a system reader"))
	}
	for _, u := range report.Unread {
		if u.Covered {
			continue
		}
		found := fmt.Sprintf("%s cannot be read on %s: %s; %s: %s",
			u.Source, prose.Count(u.Nodes, "node"), hostrange.Shorten(u.Hosts, uncleanableNames), u.Example, e.quote(u.Reason))
		e.add(areaConductor.Warn(check, found, wanted, "check the rights of the BMC's user, or turn the node's background readings off (docs/guides/PROBLEMS.md)"))
	}
}
