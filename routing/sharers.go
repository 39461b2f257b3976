// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import "ferrite/cluster"

// ipmi.rate, ipmi.subnet_rate and ipmi.handshake_rate spare BMCs and their networks, so they are the cluster's: each conductor keeps
// to its part of them. Nodes are spread over the conductors of their group alike, and so are the nodes of a subnet; the conductors
// of other groups have BMCs of their own.
//
// A member that comes and goes is seen by each conductor a moment sooner or later, and for that moment their parts may come to more than the
// whole. That is no harm: readings change nothing and need no fence (S9, S10 are about commands).

// Sharers is by how many a conductor divides the rates: itself, and the others of its group that may have nodes. One without contact
// to the log goes on reading what it had, and a cordoned one keeps what it has; one that starts or drains has no nodes, or will
// soon have none.
func Sharers(v *cluster.View, name string) int {
	n := 1
	self, _ := v.Find(name)
	for _, m := range v.Members {
		if m.Name != name && m.Group == self.Group && !m.Joining && !m.Draining {
			n++
		}
	}
	return n
}
