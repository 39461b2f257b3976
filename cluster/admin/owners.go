// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/httpapi"
	"ferrite/node"
)

// Owners counts the nodes by conductor.
func (c Conductor) Owners() httpapi.Owners {
	out, _ := c.owners()
	return out
}

// owners is like Owners, but also counts the unserved nodes by the reason.
func (c Conductor) owners() (out httpapi.Owners, unserved map[string]int) {
	type place struct {
		among *cluster.View
		group string
	}
	waiting := map[place]int{}
	v := c.Placement.View()
	rows := map[string]*httpapi.OwnerRow{}
	row := func(name string) *httpapi.OwnerRow {
		if rows[name] == nil {
			rows[name] = &httpapi.OwnerRow{Conductor: name}
		}
		return rows[name]
	}
	seen := c.Gossip() // the live members; v may be frozen
	for _, m := range v.Members {
		_, row(m.Name).Alive = seen.Find(m.Name)
	}
	c.Store.Nodes(nil, func(n *node.Node) bool {
		out.Nodes++
		to := c.Placement.Owner(n)
		if to == "" {
			out.Unserved++
			waiting[place{routing.Among(v, n), n.ConductorGroup}]++
		} else {
			row(to).Placed++
		}
		if n.Intent != nil {
			out.Recorded.Pending++
			row(n.Intent.Owner.Name).Operations++
		}
		if n.Owner.Name == "" {
			out.Recorded.Nobody++
			return true
		}
		row(n.Owner.Name).Recorded++
		_, alive := seen.Find(n.Owner.Name)
		switch {
		case n.Owner.Name == to:
			out.Recorded.Here++
		case alive:
			out.Recorded.Other++
		default:
			out.Recorded.Gone++
		}
		return true
	})
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		out.Conductors = append(out.Conductors, *rows[name])
	}
	unserved = map[string]int{}
	for at, count := range waiting {
		unserved[routing.Nobody(at.among, at.group)] += count
	}
	return out, unserved
}

// Owner reports where a node belongs.
func (c Conductor) Owner(n *node.Node) httpapi.NodeOwner {
	v := routing.Among(c.Placement.View(), n)
	out := httpapi.NodeOwner{
		Node: n.UUID, Name: n.Name, Group: n.ConductorGroup, Key: c.Placement.Key(n), Placed: c.Placement.Owner(n),
		Owner: n.Owner.Name, Incarnation: strconv.FormatUint(n.Owner.Incarnation, 16), Epoch: n.Owner.Epoch,
		Alive: c.Gossip().Lives(n.Owner.Name, n.Owner.Incarnation),
	}
	hashed, _ := v.Owner(c.Placement.Key(n), n.ConductorGroup)
	switch {
	case out.Placed == "":
		out.Why = routing.Nobody(v, n.ConductorGroup)
	case c.Placement.HasStandIn(n):
		out.Why = "it stands in for power and maintenance, because " + routing.Nobody(v, n.ConductorGroup)
	case out.Placed == hashed.Name && v.Drivers != nil:
		out.Why = "placed there by its drivers and its hash"
	case out.Placed == hashed.Name:
		out.Why = "placed there by its hash"
	case n.Intent != nil && n.Intent.Owner.Name == out.Placed:
		out.Why = fmt.Sprintf("its operation ends there, then it goes to %s", cmp.Or(hashed.Name, "a conductor that serves its group"))
	default:
		out.Why = out.Placed + " is cordoned and keeps it"
	}
	return out
}
