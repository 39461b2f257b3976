// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"fmt"
	"maps"
	"slices"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/node"
	"ferrite/persistence"
)

// LeftAlone reports the machines that settings exclude from reads and commands: the value that each setting lacks, and how many nodes
// use it.
func LeftAlone(store persistence.Store, v *cluster.View, own *node.Policy) (out []string) {
	lacking := map[[2]string]int{}
	store.Nodes(nil, func(n *node.Node) bool {
		switch p := routing.PolicyFor(v, n, own); {
		case p.Refuses("", n) != nil:
			lacking[[2]string{"enabled_hardware_types", n.Driver}]++
		case p.Off(n, "power") != "":
			lacking[[2]string{"enabled_power_interfaces", n.Interfaces["power"]}]++
		}
		return true
	})
	for _, what := range slices.SortedFunc(maps.Keys(lacking), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		nodes := fmt.Sprintf("%d nodes are", lacking[what])
		if lacking[what] == 1 {
			nodes = "1 node is"
		}
		out = append(out, fmt.Sprintf("%s left alone, neither read nor switched: %s does not have %q", nodes, what[0], what[1]))
	}
	return out
}
