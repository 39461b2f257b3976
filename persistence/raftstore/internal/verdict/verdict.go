// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package verdict

import (
	"maps"
	"slices"
)

// Digest is that of a state. Equal digests mean equal states.
type Digest struct {
	Pairs int64
	Sum   uint64
}

// Member is what the leader knows of a member.
type Member struct {
	Name          string
	Voter, Leader bool

	Running  map[uint64]Digest // by revision
	Mismatch bool              // its state does not match its own running digest
	Measured *Digest           // at the revision of the check; nil = it has not answered with one

	Busy     bool // it does not answer, is behind, or is being repaired
	Replaced bool // its data was replaced a short while ago, so that doing it again will not help
}

// Suspect reports whether the members should measure their states.
func Suspect(members []Member) bool {
	for i, a := range members {
		if a.Mismatch || slices.ContainsFunc(members[:i], func(b Member) bool { return differ(a.Running, b.Running) }) {
			return true
		}
	}
	return false
}

// differ compares two members at the newest revision that both know.
func differ(a, b map[uint64]Digest) bool {
	for _, rev := range slices.Backward(slices.Sorted(maps.Keys(a))) {
		if theirs, ok := b[rev]; ok {
			return theirs != a[rev]
		}
	}
	return false
}

// Order is what a member must do after a check.
type Order string

// Orders. Each check gives at most one member an order that takes it out of service.
const (
	Confirmed Order = "confirmed" // its data is that of the majority
	Disputed  Order = "disputed"  // its data may be wrong, and it must not be repaired now
	Replace   Order = "replace"   // its data differs from the majority's: it takes a copy from the others
	Rebuild   Order = "rebuild"   // there is no majority, but its state does not match its own digest: it rebuilds it from its own log
)

// Judge returns an order for each member that has measured its state.
func Judge(members []Member) map[string]Order {
	right, agreed := majority(members)
	mayRepair := !slices.ContainsFunc(members, func(m Member) bool { return m.Busy && (m.Voter || m.Measured != nil) })
	orders := map[string]Order{}
	for _, m := range leaderFirst(members) {
		switch {
		case m.Measured == nil:
		case agreed && *m.Measured == right:
			orders[m.Name] = Confirmed
		case agreed && mayRepair && !m.Replaced:
			orders[m.Name], mayRepair = Replace, false
		case !agreed && mayRepair && m.Mismatch:
			orders[m.Name], mayRepair = Rebuild, false
		default:
			orders[m.Name] = Disputed
			mayRepair = mayRepair && !(agreed && m.Leader) // a copy would come from that leader
		}
	}
	return orders
}

// leaderFirst sorts the leader to the front, because the others would get their copies from it.
func leaderFirst(members []Member) []Member {
	members = slices.Clone(members)
	if i := slices.IndexFunc(members, func(m Member) bool { return m.Leader }); i > 0 {
		members[0], members[i] = members[i], members[0]
	}
	return members
}

// majority returns the digest that at least two members have measured, who are most of the voters and most of all who have measured.
func majority(members []Member) (Digest, bool) {
	votes, heads := map[Digest]int{}, map[Digest]int{}
	voters, measured := 0, 0
	for _, m := range members {
		if m.Voter {
			voters++
		}
		if m.Measured == nil {
			continue
		}
		measured++
		if heads[*m.Measured]++; m.Voter {
			votes[*m.Measured]++
		}
	}
	for d, n := range heads {
		if n >= 2 && n > measured/2 && votes[d] > voters/2 {
			return d, true
		}
	}
	return Digest{}, false
}
