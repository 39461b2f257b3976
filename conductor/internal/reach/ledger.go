// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"maps"
	"slices"
	"time"

	"ferrite/inventory/health"
)

const (
	sampleSize      = 3 // BMCs that stand for the failing ones of their subnet
	subnetsPerRound = 16

	suspectPause = time.Minute      // between two comparisons of a BMC whose readings keep failing
	witnessPause = 10 * time.Second // between two comparisons of a lost subnet
	provenPause  = 30 * time.Second // the same once the loss is certain, because each costs logins
	proofLasts   = time.Hour        // for a subnet that is still silent, but for the peers too

	// A link is lossy if a subnet was lost so often within this time, each time beginning with another BMC.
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
}

// suspect is a node of this conductor whose last reading has failed.
type suspect struct {
	judged  time.Time // zero = not yet
	cause   health.Contact
	due     bool
	excused bool
	dead    bool // nobody could read this very BMC, so no sample excuses it
}

func (u *subnet) lost() bool { return !u.proven.IsZero() }

func (u *subnet) lossy() bool { return len(u.lapses) >= lossyLapses }

func (u *subnet) troubled() bool { return u.lost() || u.lossy() }

// pause returns the time from one comparison to the next.
func (u *subnet) pause() time.Duration {
	switch {
	case len(u.witnesses) == 0:
		return 0
	case u.proofs > 3:
		return provenPause
	default:
		return witnessPause
	}
}

// excused notes a failed reading. While the node is not judged, it may use up its retries, except for the last.
func (l ledger) excused(now time.Time, uuid, name string, last bool) bool {
	if l[name] == nil {
		l[name] = &subnet{suspects: map[string]*suspect{}, lapses: map[string]time.Time{}}
	}
	u := l[name]
	if u.suspects[uuid] == nil {
		u.suspects[uuid] = &suspect{}
	}

	s := u.suspects[uuid]
	s.due = now.Sub(s.judged) >= suspectPause
	if s.judged.IsZero() {
		return last || u.troubled()
	}
	return s.excused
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
		maps.DeleteFunc(u.lapses, func(_ string, at time.Time) bool { return now.Sub(at) > lapseLasts })

		if !aside && !u.lost() {
			u.witnesses = nil
		}
		if len(u.suspects)+len(u.witnesses)+len(u.lapses) == 0 {
			delete(l, name)
		}
	}
}

// trial is a subnet's part in a round.
type trial struct {
	*subnet
	due    []string // the suspects that it judges
	sample []string // those of them that are read
	asked  []string // the sample and the witnesses

	distrust bool // some subnet is lost, so a silence that no peer confirms means nothing
}

// plan returns the trials of the subnets that have waited longest.
func (l ledger) plan(now time.Time) (trials []trial) {
	oldestFirst := func(a, b *subnet) int { return a.compared.Compare(b.compared) }
	all := slices.SortedFunc(maps.Values(l), oldestFirst)
	distrust := slices.ContainsFunc(all, (*subnet).troubled)

	for _, u := range all {
		if len(trials) == subnetsPerRound {
			break
		}
		if now.Sub(u.compared) < u.pause() {
			continue
		}
		if t := u.trial(); len(t.asked) > 0 {
			t.distrust = distrust
			trials = append(trials, t)
		}
	}
	return trials
}

// trial samples the new suspects first, so that BMCs that are known to be dead do not stand for them.
func (u *subnet) trial() trial {
	t := trial{subnet: u}
	for uuid, s := range u.suspects {
		if s.due {
			t.due = append(t.due, uuid)
		}
	}
	slices.SortFunc(t.due, func(a, b string) int { return u.suspects[a].judged.Compare(u.suspects[b].judged) })

	t.sample = t.due[:min(len(t.due), sampleSize)]
	t.asked = slices.Clone(u.witnesses) // they come first, and so stay witnesses
	for _, uuid := range t.sample {
		if !slices.Contains(t.asked, uuid) {
			t.asked = append(t.asked, uuid)
		}
	}
	return t
}

// record enters the result of a trial.
func (t trial) record(now time.Time, c comparison, aside bool) {
	t.compared = now
	wasLost := t.lost()
	t.judgeSubnet(now, c, aside)

	if wasLost != t.lost() { // what was known of the others is outdated
		for _, s := range t.suspects {
			if !s.dead || !t.lossy() { // a lossy link changes all the time
				*s = suspect{cause: s.cause, due: true}
			}
		}
	}
	t.judgeSuspects(now, c)
}

func (t trial) judgeSubnet(now time.Time, c comparison, aside bool) {
	if proof := c.having(missed, t.asked); len(proof) > 0 {
		t.prove(now, c, proof[:min(len(proof), sampleSize)])
		return
	}

	t.proofs = 0
	some := func(f finding) bool { return len(c.having(f, t.witnesses)) > 0 }
	unclear := some(unwitnessed) || aside && some(dead) // a power cut is no reason to take nodes back
	if some(reached) || !unclear || now.Sub(t.proven) > proofLasts {
		t.proven = time.Time{}
	}
}

func (u *subnet) prove(now time.Time, c comparison, witnesses []string) {
	first := witnesses[0]
	if !u.lost() {
		u.lapses[first] = now
	}
	if !slices.Contains(u.witnesses, first) { // BMCs that start one after another may each be missed once
		u.proofs = 0
	}
	u.witnesses = witnesses
	u.cause = c.here[first].Contact
	u.proven = now
	u.proofs++

	u.peers = abilities{}
	u.peerMisses = 0
	for name, peer := range c.peers {
		u.peerMisses = max(u.peerMisses, peer.Misses)
		for _, uuid := range witnesses {
			if theirs := peer.Readings[uuid].Contact; theirs != health.Untried {
				u.peers.note(name, theirs == health.Answers)
			}
		}
	}
}

// excuses reports whether a finding keeps the failures of its node from counting.
func (t trial) excuses(f finding) bool {
	switch f {
	case unwitnessed:
		return t.distrust
	case unasked:
		return t.troubled()
	default:
		return f != dead
	}
}

// judgeSuspects lets the sample stand for the other suspects with the same cause, if it is unanimous.
func (t trial) judgeSuspects(now time.Time, c comparison) {
	speaksFor, speaksAgainst := map[health.Contact]bool{}, map[health.Contact]bool{}
	for _, uuid := range t.sample {
		switch f := c.of(uuid); {
		case f == unasked:
		case t.excuses(f):
			speaksFor[t.suspects[uuid].cause] = true
		default:
			speaksAgainst[t.suspects[uuid].cause] = true
		}
	}

	for _, uuid := range t.due {
		s := t.suspects[uuid]
		unanimous := speaksFor[s.cause] != speaksAgainst[s.cause]
		switch {
		case slices.Contains(t.asked, uuid):
			s.excused = t.excuses(c.of(uuid))
			s.dead = c.of(uuid) == dead
		case unanimous && speaksFor[s.cause] && !s.dead:
			s.excused = true
		case unanimous && speaksAgainst[s.cause] && !t.troubled():
			s.excused = false
		default: // the sample says nothing about it, so it waits for the next one
			continue
		}
		s.judged = now
		s.due = false
	}
}
