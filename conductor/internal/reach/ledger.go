// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"maps"
	"slices"
	"time"
)

const (
	sampleSize      = 3 // BMCs that stand for the silent ones of their subnet
	subnetsPerRound = 16

	suspectPause = time.Minute      // between two comparisons of a BMC whose readings keep failing
	witnessPause = 10 * time.Second // between two comparisons of a lost subnet
	proofLasts   = time.Hour        // for a subnet that is still silent, but for the peers too
)

// ledger holds the subnets with silent BMCs, by name. It does no IO, and sees no clock.
type ledger map[string]*subnet

type subnet struct {
	suspects map[string]*suspect // by node
	compared time.Time

	witnesses []string        // nodes that were missed; they are pinged also after they have moved
	proven    time.Time       // when one was missed last; zero = the subnet is not lost
	proofs    int             // comparisons in a row that have shown that
	peers     map[string]bool // whether each peer reached a witness then; one that has not tried is missing
}

// suspect is a node of this conductor whose last reading had no answer.
type suspect struct {
	judged  time.Time // zero = not yet
	due     bool
	excused bool
}

func (u *subnet) lost() bool { return !u.proven.IsZero() }

// excused notes a failed reading. While the node is not judged, it may use up its retries, except for the last.
func (l ledger) excused(now time.Time, uuid, name string, last bool) bool {
	if l[name] == nil {
		l[name] = &subnet{suspects: map[string]*suspect{}}
	}
	u := l[name]
	if u.suspects[uuid] == nil {
		u.suspects[uuid] = &suspect{}
	}

	s := u.suspects[uuid]
	s.due = now.Sub(s.judged) >= suspectPause
	if s.judged.IsZero() {
		return last || u.lost()
	}
	return s.excused
}

// prune forgets the nodes that have answered or left. A conductor that stands aside keeps the witnesses of subnets that
// are back, because only they can show that the link stays up.
func (l ledger) prune(silent func(uuid string) bool, aside bool) {
	for name, u := range l {
		maps.DeleteFunc(u.suspects, func(uuid string, _ *suspect) bool { return !silent(uuid) })
		if !aside && !u.lost() {
			u.witnesses = nil
		}
		if len(u.suspects) == 0 && len(u.witnesses) == 0 {
			delete(l, name)
		}
	}
}

// trial is a subnet's part in a round.
type trial struct {
	*subnet
	due    []string // the suspects that it judges
	sample []string // those of them that are pinged
	pinged []string // the sample and the witnesses

	distrust bool // some subnet is lost, so a silence that no peer confirms means nothing
}

// plan returns the trials of the subnets that have waited longest.
func (l ledger) plan(now time.Time) (trials []trial) {
	oldestFirst := func(a, b *subnet) int { return a.compared.Compare(b.compared) }
	all := slices.SortedFunc(maps.Values(l), oldestFirst)
	distrust := slices.ContainsFunc(all, (*subnet).lost)

	for _, u := range all {
		if len(trials) == subnetsPerRound {
			break
		}
		if len(u.witnesses) > 0 && now.Sub(u.compared) < witnessPause {
			continue
		}
		if t := u.trial(); len(t.pinged) > 0 {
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
	t.pinged = slices.Concat(u.witnesses, t.sample)
	slices.Sort(t.pinged)
	t.pinged = slices.Compact(t.pinged)
	return t
}

// record enters the result of a trial.
func (t trial) record(now time.Time, c comparison, aside bool) {
	t.compared = now
	wasLost := t.lost()
	t.judgeSubnet(now, c, aside)

	if wasLost != t.lost() { // what was known of the others is outdated
		for _, s := range t.suspects {
			*s = suspect{due: true}
		}
	}
	t.judgeSuspects(now, c)
}

func (t trial) judgeSubnet(now time.Time, c comparison, aside bool) {
	if proof := c.having(missed, t.pinged); len(proof) > 0 {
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
	u.witnesses = witnesses
	u.proven = now
	u.proofs++

	u.peers = map[string]bool{}
	for name, peer := range c.peers {
		for _, uuid := range witnesses {
			if answered, asked := peer[uuid]; asked {
				u.peers[name] = u.peers[name] || answered
			}
		}
	}
}

func (t trial) judgeSuspects(now time.Time, c comparison) {
	excuses := func(uuid string) bool { return c.of(uuid) == missed || c.of(uuid) == unwitnessed && t.distrust }
	sampleExcused := slices.ContainsFunc(t.sample, excuses)
	sampleAsked := len(c.having(unasked, t.sample)) < len(t.sample)

	for _, uuid := range t.due {
		switch {
		case slices.Contains(t.pinged, uuid):
			*t.suspects[uuid] = suspect{judged: now, excused: excuses(uuid)}
		case sampleExcused, sampleAsked && !t.lost():
			*t.suspects[uuid] = suspect{judged: now, excused: sampleExcused}
		default: // the sample says nothing about it, so it waits for the next one
		}
	}
}

// loss sums up the lost subnets.
type loss struct {
	subnets []string
	nodes   int             // this conductor's nodes that were missed in subnets with a repeated proof
	peers   map[string]bool // whether each peer reaches all subnets that it has tried
}

func (l ledger) loss() loss {
	sum := loss{peers: map[string]bool{}}
	for name, u := range l {
		if !u.lost() {
			continue
		}
		sum.subnets = append(sum.subnets, name)
		for peer, reaches := range u.peers {
			if _, seen := sum.peers[peer]; !seen || !reaches {
				sum.peers[peer] = reaches
			}
		}
		for _, s := range u.suspects {
			if s.excused && u.proofs > 1 {
				sum.nodes++
			}
		}
	}
	slices.Sort(sum.subnets)
	return sum
}
