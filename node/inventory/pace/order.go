// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package pace

import (
	"cmp"
	"net/netip"
	"slices"

	"ferrite/internal/netutil/netaddr"
)

// Machine is what the order of the nodes depends on.
type Machine struct {
	Subnet string // see SubnetOf
	Silent bool   // its BMC is known not to answer, so it would hold a place until its timeout
}

// Programs is the power interface of driver programs, and counts as the subnet of their nodes. One program may serve them all in
// turn, and its queue would outlast their deadlines, so no more of them than usual are under way.
const Programs = "plugin"

// SubnetOf names the /24 or /64 of a BMC's IP address. It is "" for any other host, so those count as one subnet.
func SubnetOf(powerInterface, host string) string {
	if powerInterface == Programs {
		return Programs
	}
	addr, err := netip.ParseAddr(host)
	if err != nil {
		return ""
	}
	return netaddr.Subnet(addr).String()
}

// Arrange returns the nodes in the order in which they start, and the window for them. Those that hold their places long go
// last: the nodes of driver programs, and then the silent ones.
func Arrange[T any](p Pace, nodes []T, machineOf func(T) Machine) (ordered []T, window int) {
	type ranked struct {
		node            T
		lateness, round int
	}
	all := make([]ranked, len(nodes))
	rounds := map[Machine]int{}
	subnets := map[string]bool{}
	for i, n := range nodes {
		m := machineOf(n)
		all[i].node = n
		switch {
		case m.Silent:
			all[i].lateness = 2
		case m.Subnet == Programs:
			all[i].lateness = 1
		}
		if p.PerSubnet > 0 {
			all[i].round = rounds[m]
			rounds[m]++
			subnets[m.Subnet] = true
		}
	}

	slices.SortStableFunc(all, func(a, b ranked) int { return cmp.Or(a.lateness-b.lateness, a.round-b.round) })
	for _, r := range all {
		ordered = append(ordered, r.node)
	}
	return ordered, max(p.Window, min(p.PerSubnet*len(subnets), p.Widest))
}
