// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"cmp"
	"context"
	"net/url"

	"ferrite/cluster/conductor"
	"ferrite/cluster/conductor/drivers"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/text/hostrange"
	"ferrite/internal/text/prose"
)

// standIns names the real machines whose interfaces leave their disks or their switch ports as they are.
func (e *examination) standIns() {
	if e.fleet == nil || e.fleet.Nodes == 0 { // a fleet that cannot be read is reported already
		return
	}
	disks, ports, err := e.listStandIns()
	if err != nil {
		e.add(areaConductor.Warn("stand-ins", "the nodes could not be listed: "+err.Error(), "a list of nodes", "run doctor again as a system reader"))
		return
	}
	named := func(names []string) string {
		return prose.Count(len(names), "node") + ": " + hostrange.Shorten(hostrange.Fold(names), uncleanableNames)
	}
	if len(disks) > 0 {
		e.add(areaConductor.Warn("untouched disks", `deploy interface "fake" or "noop" never erases or installs `+named(disks), "disks that are erased between users",
			`if Ferrite is to do that, name a ramdisk and run "ferrite node set NODES deploy_interface=direct" (docs/guides/DEPLOY.md)`))
	}
	if len(ports) == 0 {
		return
	}
	found := `network interface "noop" never configures the switch ports of ` + named(ports)
	if e.valid && e.cfg.Neutron.Enabled() {
		e.add(areaConductor.Warn("untouched switch ports", found, "ports that follow their VIFs",
			`if Neutron is to do that, run "ferrite node set NODES network_interface=neutron", or flat (docs/guides/OPENSTACK.md)`))
		return
	}
	e.add(areaConductor.OK("untouched switch ports", "these settings name no Neutron, and %s", found))
}

// listStandIns returns the names of the nodes on real hardware whose deploy interface, and whose network interface, does nothing.
func (e *examination) listStandIns() (disks, ports []string, err error) {
	ctx, cancel := context.WithTimeout(e.ctx, cleaningsTimeout)
	defer cancel()
	types := conductor.Skills().Types
	query := url.Values{"fields": {"uuid,name,driver,deploy_interface,network_interface"}, "include_children": {"true"}}
	for {
		var page struct {
			Nodes []struct {
				UUID, Name, Driver string
				Deploy             string `json:"deploy_interface"`
				Network            string `json:"network_interface"`
			}
			Next string
		}
		if _, err := e.api.json(ctx, "/v1/nodes?"+query.Encode(), &page); err != nil {
			return nil, nil, err
		}
		for _, n := range page.Nodes {
			h, builtin := types.Find(n.Driver)
			if !builtin {
				h = drivers.ProgramType(n.Driver)
			}
			if len(h.StandIns) == 0 { // there is no machine
				continue
			}
			if cmdutil.LeavesDisks(n.Deploy) {
				disks = append(disks, cmp.Or(n.Name, n.UUID))
			}
			if n.Network == h.StandIns["network"] {
				ports = append(ports, cmp.Or(n.Name, n.UUID))
			}
		}
		if page.Next == "" || len(page.Nodes) == 0 {
			return disks, ports, nil
		}
		query.Set("marker", page.Nodes[len(page.Nodes)-1].UUID)
	}
}
