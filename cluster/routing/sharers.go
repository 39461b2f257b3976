// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"slices"

	"ferrite/cluster"
)

// ipmi.rate, ipmi.subnet_rate and ipmi.handshake_rate protect BMCs and their networks, so they are cluster-wide: each conductor uses
// its share. Nodes are spread evenly over the conductors of their group, and so are the nodes of a subnet; the conductors of other
// groups have BMCs of their own.
//
// Conductors see a member join or leave at slightly different times, so their shares may briefly exceed the limit. That is harmless:
// readings change nothing and need no fence (S9, S10 are about commands).

// Sharers is the divisor of a driver's rates: this conductor and the others of its group that may have nodes of its hardware types.
// One without contact to the log keeps reading its nodes, and a cordoned one keeps what it has; one that starts or drains has
// no nodes, or will soon have none.
func Sharers(v *cluster.View, name string, hardwareTypes []string) int {
	n := 1
	self, _ := v.Find(name)
	for _, m := range v.Members {
		drivers := cluster.DecodeDrivers(m.Drivers)
		hasType := !v.DriversDiffer() || slices.ContainsFunc(hardwareTypes, func(t string) bool { return drivers.Has(cluster.Hardware, t) })
		mayHaveNodes := hasType && !m.Joining && !m.Draining
		if mayHaveNodes && m.Name != name && m.Group == self.Group {
			n++
		}
	}
	return n
}
