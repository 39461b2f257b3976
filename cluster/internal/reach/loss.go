// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"maps"
	"slices"

	"ferrite/node/inventory/health"
)

// abilities says by name whether a peer has read all that it has tried.
type abilities map[string]bool

func (a abilities) note(peer string, reads bool) {
	if _, seen := a[peer]; !seen || !reads {
		a[peer] = reads
	}
}

// loss sums up the troubled subnets.
type loss struct {
	subnets []string       // that are lost now
	lossy   []string       // that are not, but were again and again
	cause   health.Contact // any other goes before silence

	shaky map[string][]string // by subnet: the nodes whose BMCs fail for the peers too, now and then

	misses     int             // this conductor's excused nodes in the lost subnets
	nodes      map[string]bool // those of them in subnets with a repeated proof
	peerMisses int             // the highest misses of a peer
	peers      abilities
}

func (l ledger) loss() loss {
	sum := loss{peers: abilities{}, nodes: map[string]bool{}, shaky: map[string][]string{}}
	for name, u := range l {
		if len(u.shaky) > 0 {
			sum.shaky[name] = slices.Collect(maps.Keys(u.shaky))
		}
		if u.lost() {
			sum.add(name, u)
		} else if u.lossy() {
			sum.lossy = append(sum.lossy, name)
		}
	}
	slices.Sort(sum.subnets)
	slices.Sort(sum.lossy)
	return sum
}

func (l *loss) add(name string, u *subnet) {
	l.subnets = append(l.subnets, name)
	l.cause = max(l.cause, u.cause)
	l.peerMisses = max(l.peerMisses, u.peerMisses)
	for peer, reads := range u.peers {
		l.peers.note(peer, reads)
	}

	for uuid := range u.suspects {
		if u.misses(uuid) {
			l.misses++
		}
		if u.missesForSure(uuid) {
			l.nodes[uuid] = true
		}
	}
}
