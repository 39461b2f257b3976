// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package reach

import (
	"slices"
	"time"

	"ferrite/cluster"
)

// turnTime separates the next tries of conductors that have all stepped aside at once, and so had to return.
const turnTime = 5 * time.Second

// drainer carries out the verdicts, and remembers what they need of the past.
type drainer struct {
	*Config
	last      Report
	overruled bool // until the loss ends
	owned     int  // the most nodes in power sync during this loss, so that those in maintenance still count
	holdOff   time.Duration
	expected  expectedPeers

	lostAt, returnedAt, restsUntil time.Time
}

// follow drains the conductor or ends its drain, as the loss demands.
func (d *drainer) follow(now time.Time, l loss) Report {
	self := d.Gossip.Self()
	lost := len(l.subnets) > 0
	if lost {
		d.lostAt = now
	}
	uncordoned := d.last.draining() && !self.Draining
	d.overruled = lost && (d.overruled || uncordoned)

	s := d.situation(now, self, l)
	s.awaitsPeer = d.expected.update(now, self, d.View())

	v := judge(s)
	switch {
	case v == aside && !self.Aside:
		d.holdOff = nextHoldOff(d.holdOff, now.Sub(d.returnedAt))
		d.announce(true)
	case v != aside && self.Aside:
		d.returnedAt = now
		if lost {
			turn := slices.Index(d.View().Names(), self.Name)
			d.restsUntil = now.Add(d.holdOff + time.Duration(turn)*turnTime)
		}
		d.announce(false)
	}

	r := Report{Subnets: l.subnets, name: self.Name, verdict: v, holdOff: d.holdOff, cause: l.cause, misses: l.misses}
	r.shaky = l.shaky
	switch {
	case lost:
	case v == aside:
		r.Subnets = d.last.Subnets
		r.back = true
	default:
		r.Subnets = l.lossy
	}
	d.logChange(r)
	d.last = r
	return r
}

func (d *drainer) situation(now time.Time, self cluster.Member, l loss) situation {
	s := situation{
		lost: len(l.subnets) > 0, missed: len(l.nodes), peerMisses: l.peerMisses,
		aside: self.Aside, drained: self.Draining && !self.Aside, overruled: d.overruled,
		steady: now.Sub(d.lostAt) >= d.holdOff, resting: now.Before(d.restsUntil),
	}
	if !s.lost && !s.aside {
		d.owned = 0
		return s
	}

	d.owned = max(d.owned, d.Owned())
	s.owned = d.owned
	s.needed = d.Needed()
	for _, m := range d.peers() {
		s.otherAside = s.otherAside || m.Aside
		if !m.Takes(self.Group) {
			continue
		}
		s.takers++
		switch reaches, tried := l.peers[m.Name]; {
		case reaches:
			s.able++
		case tried:
			s.unable++
		}
	}
	return s
}

// announce begins or ends the drain, unless an operator or a shutdown has begun one meanwhile. A cordon stays.
func (d *drainer) announce(drains bool) {
	err := d.Gossip.Update(func(m *cluster.Member) {
		if m.Aside || !m.Draining {
			m.Draining = drains
			m.Aside = drains
		}
	})
	if err != nil {
		d.Logger.Error("the other conductors cannot be told whether this one takes nodes", "error", err)
	}
}

func (d *drainer) logChange(r Report) {
	changed := r.verdict != d.last.verdict || r.back != d.last.back || r.cause != d.last.cause
	switch {
	case len(r.Subnets) > 0 && changed:
		d.Logger.Warn("this conductor cannot read BMCs that others read", "problem", r.String())
	case len(r.Subnets) == 0 && len(d.last.Subnets) > 0:
		d.Logger.Info("this conductor no longer misses BMCs that others reach")
	}

	if len(r.shaky) > 0 && len(d.last.shaky) == 0 {
		d.Logger.Warn("some BMCs answer only now and then", "problem", r.aboutShaky(d.Name))
	}
}
