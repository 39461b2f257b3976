// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package pace

import (
	"cmp"
	"net/netip"
	"slices"
)

// Machine is what the order of the nodes depends on.
type Machine struct {
	Subnet string // of its BMC
	Silent bool   // its BMC is known not to answer, so it would hold a place until its timeout
}

// SubnetOf names the /24 or /64 of an IP address. It is "" for any other host, so those count as one subnet.
func SubnetOf(host string) string {
	addr, err := netip.ParseAddr(host)
	if err != nil {
		return ""
	}
	addr = addr.Unmap()
	bits := 24
	if addr.Is6() {
		bits = 64
	}
	return netip.PrefixFrom(addr, bits).Masked().String()
}

// Arrange returns the nodes in the order in which they start, and the window for them. Silent ones go last.
func Arrange[T any](p Pace, nodes []T, machineOf func(T) Machine) (ordered []T, window int) {
	type ranked struct {
		node          T
		silent, round int
	}
	all := make([]ranked, len(nodes))
	rounds := map[Machine]int{}
	subnets := map[string]bool{}
	for i, n := range nodes {
		m := machineOf(n)
		all[i].node = n
		if m.Silent {
			all[i].silent = 1
		}
		if p.BySubnet {
			all[i].round = rounds[m]
			rounds[m]++
			subnets[m.Subnet] = true
		}
	}

	slices.SortStableFunc(all, func(a, b ranked) int { return cmp.Or(a.silent-b.silent, a.round-b.round) })
	for _, r := range all {
		ordered = append(ordered, r.node)
	}
	return ordered, min(max(p.Window, PerSubnet*len(subnets)), Most)
}
