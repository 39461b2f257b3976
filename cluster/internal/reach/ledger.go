// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"maps"
	"time"

	"ferrite/node/inventory/health"
)

const (
	sampleSize      = 3 // BMCs that stand for the failing ones of their subnet
	subnetsPerRound = 16

	suspectPause = time.Minute      // between two comparisons of a BMC whose readings keep failing
	witnessPause = 10 * time.Second // between two comparisons of a lost subnet
	provenPause  = 30 * time.Second // the same once the loss is certain, because each costs logins
	proofLasts   = time.Hour        // for a subnet that is still silent, but for the peers too
	excuseLasts  = 3 * time.Minute  // for a node that stays with a conductor that certainly misses it

	// A link is lossy if a subnet was lost so often within this time, each time beginning with another BMC. Each shaky
	// BMC of the subnet outweighs one such loss.
	lossyLapses = 3
	lapseLasts  = 15 * time.Minute
)

// ledger holds the subnets with failing BMCs, by name. It does no IO, and sees no clock.
type ledger map[string]*subnet

type subnet struct {
	suspects map[string]*suspect // by node
	compared time.Time

	witnesses  []string       // nodes that were missed; they are read also after they have moved
	proven     time.Time      // when one was missed last; zero = the subnet is not lost
	proofs     int            // comparisons in a row that have missed the same one
	cause      health.Contact // of the last proof
	peerMisses int            // the most nodes that a peer missed itself then
	peers      abilities      // whether each peer read the witnesses then; one that has not tried is missing

	lapses map[string]time.Time // when the recent losses began, by their first witness
	shaky  map[string]time.Time // by node: when it has recently failed for a peer that could read it
}

// subnetState says how sure it is that this conductor has lost a subnet. A proof is a comparison that has missed one of its BMCs.
//
// Proofs in a row lead down the list. A comparison without one leads back to reachable. If that comparison is unclear, because no
// peer has tried the witnesses, or they are dead while this conductor stands aside, a lost subnet is presumedLost for up to proofLasts.
type subnetState int

const (
	// reachable has no proof against it. The first one makes it presumedLost or, if it has shaky BMCs, doubted.
	reachable subnetState = iota
	// doubted has proofs that may be chance, because it has shaky BMCs. It is not lost until it has certainProofs, or a proof
	// comes after those BMCs are forgotten.
	doubted
	// presumedLost excuses new failures, but its nodes are no reason yet to step aside. It is confirmedLost once the same BMC is
	// missed again. A proof with another BMC begins the count anew, here and below.
	presumedLost
	// confirmedLost has confirmingProofs, so its excused nodes count in the verdict. With certainProofs it is certainlyLost.
	confirmedLost
	// certainlyLost is compared less often, and its witness is no longer taken for shaky.
	certainlyLost
)

// How many comparisons in a row must miss the same BMC.
const (
	confirmingProofs = 2
	certainProofs    = 4
)

func (u *subnet) state() subnetState {
	switch {
	case u.proofs >= certainProofs:
		return certainlyLost
	case u.proven.IsZero() && u.proofs == 0:
		return reachable
	case u.proven.IsZero():
		return doubted
	case u.proofs >= confirmingProofs:
		return confirmedLost
	default:
		return presumedLost
	}
}

func (u *subnet) lost() bool { return u.state() >= presumedLost }

// lossy reports whether the subnet was lost again and again, whatever its state is now. That ends as the losses pass lapseLasts.
func (u *subnet) lossy() bool { return len(u.lapses) >= lossyLapses+len(u.shaky) }

// troubled reports whether a failure that nobody has compared may well be this conductor's fault.
func (u *subnet) troubled() bool { return u.lost() || u.lossy() }

// suspect is a node of this conductor whose last reading has failed. It is forgotten when it answers or leaves.
type suspect struct {
	state  suspectState
	since  time.Time // of its first failure
	judged time.Time // when a trial has set its state; zero while it is unjudged
	cause  health.Contact
	due    bool // it takes part in the next trial
}

// suspectState says whether the failures of a suspect count against its node. A trial that reads the BMC itself may lead to any state
// but unjudged. That one returns when the subnet is lost or found again, except from deadForAll on a lossy link.
type suspectState int

const (
	// unjudged waits for a trial. Its last retry is excused, and in a troubled subnet all are.
	unjudged suspectState = iota
	// excused has failures that do not count. A unanimous sample against it makes it counted, unless the subnet is troubled.
	excused
	// counted has failures that count. A unanimous sample for it makes it excused.
	counted
	// deadForAll could be read by nobody, so its failures count, and no sample of other BMCs changes that.
	deadForAll
)

// misses reports whether a suspect is excused by a fault of this conductor.
func (u *subnet) misses(uuid string) bool {
	return u.suspects[uuid].state == excused && u.shaky[uuid].IsZero()
}

// missesForSure adds that the proof was repeated.
func (u *subnet) missesForSure(uuid string) bool { return u.misses(uuid) && u.state() >= confirmedLost }

// pause returns the time from one comparison to the next.
func (u *subnet) pause() time.Duration {
	switch {
	case len(u.witnesses) == 0:
		return 0
	case u.state() == certainlyLost:
		return provenPause
	default:
		return witnessPause
	}
}

// excused notes a failed reading. While the node is not judged, it may use up its retries, except for the last.
// One that stays here cannot be switched, so its failures count in the end, and nobody is given that machine.
func (l ledger) excused(now time.Time, uuid, name string, last, stays bool) bool {
	if l[name] == nil {
		l[name] = &subnet{suspects: map[string]*suspect{}, lapses: map[string]time.Time{}, shaky: map[string]time.Time{}}
	}
	u := l[name]
	if u.suspects[uuid] == nil {
		u.suspects[uuid] = &suspect{since: now}
	}

	s := u.suspects[uuid]
	s.due = now.Sub(s.judged) >= suspectPause
	if s.state == unjudged {
		return last || u.troubled()
	}
	stranded := stays && u.missesForSure(uuid) && now.Sub(s.since) >= excuseLasts
	return s.state == excused && !stranded
}

// prune forgets the nodes that have answered or left. A conductor that stands aside keeps the witnesses of subnets that
// are back, because only they can show that the link stays up.
func (l ledger) prune(now time.Time, failure func(uuid string) health.Contact, aside bool) {
	for name, u := range l {
		for uuid, s := range u.suspects {
			s.cause = failure(uuid)
			if !s.cause.Failed() {
				delete(u.suspects, uuid)
			}
		}
		old := func(_ string, at time.Time) bool { return now.Sub(at) > lapseLasts }
		maps.DeleteFunc(u.lapses, old)
		maps.DeleteFunc(u.shaky, old)

		if !aside && u.state() == reachable {
			u.witnesses = nil
		}
		if len(u.suspects)+len(u.witnesses)+len(u.lapses)+len(u.shaky) == 0 {
			delete(l, name)
		}
	}
}
