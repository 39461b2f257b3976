// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import "time"

// verdict says whether a conductor has nodes, and why.
type verdict int

const (
	sound      verdict = iota // it has lost nothing
	aside                     // it gives its nodes away
	drained                   // an operator or a shutdown has drained it
	overruled                 // an operator has given its nodes back
	needed                    // no other conductor would take all its nodes
	noBetter                  // the others would miss BMCs too
	minor                     // too little is lost, or not for long enough
	otherAside                // it has lost only a part, and the others carry more than their share already
	resting                   // it had to take its nodes back a short while ago
)

// fewestMissed is the number of nodes that is worth moving all, unless they are most of them.
const fewestMissed = 3

// A peer that misses BMCs of its own would miss some of the moved nodes too. That is worth it only for a loss that is
// more than this many times the peer's.
const worthFactor = 4

// situation is all that a verdict depends on.
type situation struct {
	lost          bool // some BMCs answer only other conductors
	missed, owned int  // nodes

	takers     int  // other conductors that take nodes of the group
	able       int  // those of them that reach the lost subnets
	unable     int  // those that have tried in vain
	peerMisses int  // the most nodes that one of the peers misses itself
	needed     bool // some node's drivers are only here
	otherAside bool
	awaitsPeer bool // one that took nodes has just fallen silent

	aside, drained, overruled bool

	steady  bool // nothing was lost for the whole hold-off
	resting bool
}

// judge is the rule of S21.
func judge(s situation) verdict {
	most := s.missed*2 > s.owned
	switch {
	case s.drained:
		return drained
	case !s.lost && (s.steady || !s.aside):
		return sound
	case s.overruled:
		return overruled
	case s.aside && s.awaitsPeer:
		return aside
	case s.takers == 0 || s.needed:
		return needed
	case s.aside && s.unable < s.takers:
		return aside
	case s.able == 0:
		return noBetter
	case !most && s.missed < fewestMissed:
		return minor
	case !most && s.unable > 0, !most && s.missed <= worthFactor*s.peerMisses:
		return noBetter
	case !most && s.otherAside:
		return otherAside
	case s.resting:
		return resting
	default:
		return aside
	}
}

const (
	firstHoldOff   = time.Minute
	longestHoldOff = time.Hour
	forgetAfter    = 24 * time.Hour
)

// nextHoldOff returns how long the BMCs must answer before the nodes come back, given the last hold-off and the time
// since they came back then.
func nextHoldOff(last, sinceReturn time.Duration) time.Duration {
	if sinceReturn > forgetAfter {
		return firstHoldOff
	}
	return min(4*last, longestHoldOff)
}
