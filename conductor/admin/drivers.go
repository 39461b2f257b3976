// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/cluster"
	"ferrite/internal/prose"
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
	return append(out, unique(v)...)
}

// unique names the drivers that only one of several running conductors of a group has.
func unique(v *cluster.View) (out []string) {
	for _, m := range v.Members {
		peers := slices.DeleteFunc(slices.Clone(v.Members), func(o cluster.Member) bool {
			return o.Name == m.Name || o.Group != m.Group || o.Joining
		})
		if m.Joining || len(peers) == 0 {
			continue
		}
		if names := lackedBy(peers, cluster.DecodeDrivers(m.Drivers)); len(names) > 0 {
			out = append(out, fmt.Sprintf("only %s takes nodes with %s: they are unmanaged while it is down", m.Name, prose.Or(names)))
		}
	}
	return out
}

// lackedBy describes those of the drivers that none of the members has.
func lackedBy(members []cluster.Member, drivers cluster.Drivers) (out []string) {
	for _, kind := range slices.Sorted(maps.Keys(drivers)) {
		for _, name := range drivers[kind] {
			switch {
			case slices.ContainsFunc(members, func(m cluster.Member) bool { return cluster.DecodeDrivers(m.Drivers).Has(kind, name) }):
			case kind == cluster.Hardware:
				out = append(out, "hardware type "+name)
			default:
				out = append(out, kind+" interface "+name)
			}
		}
	}
	return out
}

// irreplaceable refuses a drain if no other conductor has the drivers for some of this one's nodes; "" = the others can take them all.
func (c Conductor) irreplaceable() string {
	v, count := c.Placement.View(), 0
	if !v.DriversDiffer() {
		return ""
	}
	c.Store.Nodes(nil, func(n *node.Node) bool {
		if c.Placement.Owner(n) == c.Name && c.Placement.Successor(n) == "" {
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
