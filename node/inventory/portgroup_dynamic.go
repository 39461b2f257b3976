// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package inventory

import (
	"slices"

	"ferrite/node"
)

// A dynamic port group exists only while its VIF is attached. The group and its ports change in one log entry, in any provision state.

func (m AttachVIF) createGroup(members []plug) Change {
	g := BlankPortgroup()
	g.UUID, g.Name, g.Dynamic = m.NewPortgroup, "tbn_dyn_portgroup_"+m.NewPortgroup, true
	g.PhysicalNetwork, g.InternalInfo = members[0].network, withVIF(nil, m.VIF)
	joins := make(map[string]bool, len(members))
	for _, x := range members {
		joins[x.uuid] = true
	}
	return regroup{untold{PortgroupRules.Change(Create[Portgroup]{g})}, g.UUID, func(p *Port) bool { return joins[p.UUID] }}
}

func deleteGroup(uuid string) Change {
	return regroup{untold{PortgroupRules.Change(Delete[Portgroup]{uuid})}, "", func(p *Port) bool { return p.PortgroupUUID == uuid }}
}

// regroup moves ports along with the change of a port group.
type regroup struct {
	Change
	to    string // UUID of their new group, "" = none
	moves func(*Port) bool
}

func (c regroup) Step(env node.Env, at Around, old any) (Outcome, error) {
	var moved []*Port
	at.Ports = slices.Clone(at.Ports)
	for i, p := range at.Ports {
		if c.moves(p) {
			next := *p
			next.PortgroupUUID, next.UpdatedAt = c.to, env.Now
			at.Ports[i], moved = &next, append(moved, &next)
		}
	}
	o, err := c.Change.Step(env, at, old)
	o.Ports = moved
	return o, err
}
