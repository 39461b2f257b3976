// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"maps"
	"slices"
	"time"

	"ferrite/node/inventory/health"
)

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
	for _, uuid := range c.having(shaky, t.asked) {
		t.shaky[uuid] = now
	}

	wasLost := t.lost()
	t.judgeSubnet(now, c, aside)

	if wasLost != t.lost() { // what was known of the others is outdated
		for _, s := range t.suspects {
			if s.state != deadForAll || !t.lossy() { // a lossy link changes all the time
				*s = suspect{since: s.since, cause: s.cause, due: true}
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
	wasLost := u.lost()
	if !wasLost {
		u.lapses[first] = now
	}
	if !slices.Contains(u.witnesses, first) { // BMCs that start one after another may each be missed once
		u.proofs = 0
	}
	u.witnesses = witnesses
	u.cause = c.here[first].Contact
	u.proofs++
	certain := u.state() == certainlyLost
	if certain {
		delete(u.shaky, first)
	}
	if wasLost || certain || len(u.shaky) == 0 { // among shaky BMCs, a few proofs may be chance
		u.proven = now
	}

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

// stateAfter returns the state of a suspect whose own BMC has a finding.
func (t trial) stateAfter(f finding) suspectState {
	switch {
	case f == dead:
		return deadForAll
	case t.excuses(f):
		return excused
	default:
		return counted
	}
}

// judgeSuspects lets the sample stand for the other suspects with the same cause, if it is unanimous.
func (t trial) judgeSuspects(now time.Time, c comparison) {
	speaksFor, speaksAgainst := map[health.Contact]bool{}, map[health.Contact]bool{}
	for _, uuid := range t.sample {
		switch f := c.of(uuid); {
		case f == unasked:
		case f == shaky: // the others may be anything, so the sample is not unanimous
			speaksFor[t.suspects[uuid].cause] = true
			speaksAgainst[t.suspects[uuid].cause] = true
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
			s.state = t.stateAfter(c.of(uuid))
		case unanimous && speaksFor[s.cause] && s.state != deadForAll:
			s.state = excused
		case unanimous && speaksAgainst[s.cause] && !t.troubled():
			if s.state != deadForAll {
				s.state = counted
			}
		default: // the sample says nothing about it, so it waits for the next one
			continue
		}
		s.judged = now
		s.due = false
	}
}
