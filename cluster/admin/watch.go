// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/internal/text/prose"
	"ferrite/node"
	"ferrite/persistence"
)

// Watch lists the nodes whose BMC may be writing firmware or settings, and which at most one running conductor can watch (S17). It has
// their UUIDs.
type Watch map[watcher][]string

// watcher is the only conductor that has the driver of some work.
type watcher struct {
	conductor string // "" = there is none
	driver    string // in words
}

// WatchOf looks through all nodes. own is the policy of the conductor self, which counts even while it starts.
func WatchOf(store persistence.Store, v *cluster.View, self string, own *node.Policy) Watch {
	w := Watch{}
	store.Nodes(nil, func(n *node.Node) bool {
		kind, busy := workingInterface(n)
		if !busy {
			return true
		}
		var able []string
		for _, m := range v.Members {
			runs := !m.Joining || m.Name == self
			if runs && m.Group == n.ConductorGroup && canWatch(m, own, n, kind) {
				able = append(able, m.Name)
			}
		}
		if len(able) < 2 {
			by := watcher{cmp.Or(able...), "hardware type " + n.Driver}
			if name := n.Interfaces[kind]; name != "" {
				by.driver += fmt.Sprintf(" with %s interface %s", kind, name)
			}
			w[by] = append(w[by], n.UUID)
		}
		return true
	})
	return w
}

// workingInterface returns the kind of the interface whose step has left work with a node's BMC.
func workingInterface(n *node.Node) (kind string, busy bool) {
	if t, known := n.BMCTask(); known {
		return t.Interface(), true
	}
	if i := cmp.Or(n.Paused, n.Intent); i.BusyBMC() {
		return i.UnderWay().Interface, true
	}
	return "", false
}

func canWatch(m cluster.Member, own *node.Policy, n *node.Node, kind string) bool {
	d := cluster.DecodeDrivers(m.Drivers)
	if m.Drivers == "" { // a lone conductor
		d = routing.DriversOf(own)
	}
	return d.Has(cluster.Hardware, n.Driver) && d.Has(kind, n.Interfaces[kind])
}

// OnlyBy warns of the work that no other conductor than this one can watch.
func (w Watch) OnlyBy(conductor string) []string {
	return w.describe(conductor, "only "+conductor+" can watch the firmware work of %s: keep %s enabled there until that work has ended")
}

// Lost warns of the work that no running conductor can watch.
func (w Watch) Lost() []string {
	return w.describe("", "no running conductor can watch the firmware work of %s: do not cut the power, and start a conductor that has %s")
}

// mostNamed bounds the nodes that a warning names.
const mostNamed = 3

// describe fills a format with nodes and their driver.
func (w Watch) describe(conductor, format string) (out []string) {
	for _, by := range slices.SortedFunc(maps.Keys(w), func(a, b watcher) int { return cmp.Compare(a.driver, b.driver) }) {
		if by.conductor != conductor {
			continue
		}
		names := w[by]
		if len(names) > mostNamed {
			names = append(names[:mostNamed:mostNamed], fmt.Sprint(len(names)-mostNamed, " more"))
		}
		out = append(out, fmt.Sprintf(format, prose.Count(len(w[by]), "node")+" ("+prose.And(names)+")", by.driver))
	}
	return out
}
