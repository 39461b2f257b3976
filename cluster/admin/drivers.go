// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

// driverWarnings says which nodes and which firmware work have no conductor with their drivers, or only one.
func (c Conductor) driverWarnings() []string {
	v := c.Placement.Newest()
	watch := WatchOf(c.Store, v, c.Name, c.Policy)
	out := slices.Concat(LeftAlone(c.Store, v, c.Policy), watch.Lost())
	if !v.DriversDiffer() {
		return out
	}
	for _, name := range v.Names() {
		out = append(out, watch.OnlyBy(name)...)
	}
	return slices.Concat(out, uniqueTypes(v), c.uniqueInterfaces(v), c.standIns())
}

// standIns counts the nodes whose owner only stands in, by what it lacks.
func (c Conductor) standIns() (out []string) {
	v := c.Placement.View()
	counts := map[string]int{}
	c.Store.Nodes(nil, func(n *node.Node) bool {
		if c.Placement.HasStandIn(n) {
			counts[routing.Lacking(v, n)+"; "+routing.Nobody(routing.Among(v, n), n.ConductorGroup)]++
		}
		return true
	})

	for why, count := range counts {
		out = append(out, "at most power and maintenance work for "+prose.Count(count, "node")+", for lack of "+why)
	}
	slices.Sort(out)
	return out
}

// uniqueTypes names the hardware types that only one of several running conductors of a group has.
func uniqueTypes(v *cluster.View) (out []string) {
	for _, m := range v.Members {
		peers := peersOf(v, m)
		if m.Joining || len(peers) == 0 {
			continue
		}
		var names []string
		for _, name := range cluster.DecodeDrivers(m.Drivers)[cluster.Hardware] {
			if !anyHasType(peers, name) {
				names = append(names, "hardware type "+name)
			}
		}
		if len(names) > 0 {
			out = append(out, fmt.Sprintf("only %s takes nodes with %s: they are unmanaged while it is down", m.Name, prose.Or(names)))
		}
	}
	return out
}

// uniqueInterfaces counts the nodes whose hardware type several conductors have, but whose interfaces only one of those has.
func (c Conductor) uniqueInterfaces(v *cluster.View) (out []string) {
	type need struct{ conductor, driver string }
	counts := map[need]int{}
	c.Store.Nodes(nil, func(n *node.Node) bool {
		if able := running(routing.Among(v, n), n.ConductorGroup); len(able) == 1 {
			counts[need{able[0].Name, n.Driver}]++
		}
		return true
	})
	for k, count := range counts {
		if m, _ := v.Find(k.conductor); anyHasType(peersOf(v, m), k.driver) {
			out = append(out, fmt.Sprintf("only %s has all interfaces of %s with hardware type %s: at most power and maintenance work while it is down", k.conductor, prose.Count(count, "node"), k.driver))
		}
	}
	slices.Sort(out)
	return out
}

// running returns the conductors of a group that have started.
func running(v *cluster.View, group string) []cluster.Member {
	return slices.DeleteFunc(slices.Clone(v.Members), func(m cluster.Member) bool { return m.Group != group || m.Joining })
}

// peersOf returns the other running conductors of a member's group.
func peersOf(v *cluster.View, m cluster.Member) []cluster.Member {
	return slices.DeleteFunc(running(v, m.Group), func(other cluster.Member) bool { return other.Name == m.Name })
}

func anyHasType(members []cluster.Member, name string) bool {
	return slices.ContainsFunc(members, func(m cluster.Member) bool { return cluster.DecodeDrivers(m.Drivers).Has(cluster.Hardware, name) })
}

// irreplaceable refuses a drain if no other conductor has the drivers for some of this one's nodes; "" = the others can take them all.
func (c Conductor) irreplaceable() string {
	v, count := c.Placement.View(), 0
	if !v.DriversDiffer() {
		return ""
	}
	c.Store.Nodes(nil, func(n *node.Node) bool {
		if c.Placement.Owner(n) == c.Name && c.Placement.Successor(n) == "" && !c.Placement.HasStandIn(n) {
			count++
		}
		return true
	})
	if count == 0 {
		return ""
	}
	reasons := append([]string{fmt.Sprintf("No other conductor that takes nodes has the drivers for %s of %s", prose.Count(count, "node"), c.Name)},
		WatchOf(c.Store, v, c.Name, c.Policy).OnlyBy(c.Name)...)
	return strings.Join(reasons, "; ") + ". Enable the drivers on another one first, or restart this one without a drain; nothing was changed."
}
