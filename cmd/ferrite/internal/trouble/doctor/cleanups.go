// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"fmt"
	"net/url"
	"time"

	"ferrite/internal/text/hostrange"
	"ferrite/node"
)

// cleanUps names the nodes that a failure has left with work in Neutron, in Cinder or at the BMC, and explains the oldest.
func (e *examination) cleanUps() {
	const check, wanted = "open clean-ups", "none"
	count := e.metrics.Count("conductor_open_clean_ups")
	if count == 0 { // listing all nodes is costly
		return
	}
	open, err := e.openCleanUps()
	if err != nil {
		e.add(areaConductor.Warn(check, fmt.Sprintf("%d, but the nodes could not be listed: %v", count, err), wanted, "run doctor again as a system reader"))
		return
	}
	if len(open) == 0 {
		return
	}
	var names []string
	oldest, report := open[0], areaConductor.Warn
	for _, o := range open {
		names = append(names, o.name)
		if o.Since.Before(oldest.Since) {
			oldest = o
		}
		if o.Ports {
			report = areaConductor.Fail
		}
	}
	found := fmt.Sprintf("%s; %s since %s: %s", clip(hostrange.Fold(names)), oldest.name, oldest.Since.Format(time.RFC3339), e.known.Answer(oldest.Reason()))
	if oldest.State() == node.CleanUpAtBMC {
		e.add(report(check, found, wanted, `the power-off or eject is repeated when the node's own BMC answers, and no obstacle holds it: run "ferrite node show `+oldest.name+`"`))
		return
	}
	e.add(report(check, found, wanted, "repair Neutron, its switch or Cinder, and the clean-up is repeated within five minutes; until then, a machine that may be in "+
		`the agent's network is not switched on. If the service is gone for good, see docs/guides/OPENSTACK.md`))
}

type openCleanUp struct {
	name string
	node.CleanUp
}

func (e *examination) openCleanUps() (open []openCleanUp, err error) {
	for q := (url.Values{"fields": {"uuid,name,driver_internal_info"}, "limit": {"200"}}); ; {
		var page struct {
			Nodes []struct {
				UUID, Name string
				Internal   map[string]any `json:"driver_internal_info"`
			}
			Next string
		}
		if _, err := e.api.json(e.ctx, "/v1/nodes?"+q.Encode(), &page); err != nil {
			return nil, err
		}
		for _, n := range page.Nodes {
			record := node.Node{DriverInternalInfo: n.Internal}
			record.KeysToFields()
			if c := record.CleanUp(); c.Open() {
				open = append(open, openCleanUp{cmp.Or(n.Name, n.UUID), c})
			}
		}
		if page.Next == "" || len(page.Nodes) == 0 {
			return open, nil
		}
		q.Set("marker", page.Nodes[len(page.Nodes)-1].UUID)
	}
}
