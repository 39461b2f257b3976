// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"hash/fnv"
	"slices"
	"time"

	"ferrite/actors/monitor/visits"
	"ferrite/node"
	"ferrite/node/inventory/health"
)

// pace is the times that follow from the interval.
type pace struct {
	interval time.Duration
	gap      time.Duration // the least time between two visits of a machine, and the settling time of its problems
	tick     time.Duration // between two looks at the power sync, and so between two commits
	// firstsPerTick spreads the first visits of new machines: ten a second at the default interval.
	firstsPerTick int
}

func paceOf(interval time.Duration) pace {
	gap := min(interval/15, time.Minute)
	tick := max(gap/6, 20*time.Millisecond)
	return pace{interval: interval, gap: gap, tick: tick, firstsPerTick: max(1, int(600*tick/gap))}
}

// machine is what a Watcher remembers of a node.
type machine struct {
	uuid  string
	place int // in Watcher.rests

	// From the node's record.
	rev, created node.Rev
	bmc          string
	where        visits.Visit
	examinable   bool
	leftAlone    bool
	givenUp      bool // the power sync has put it into maintenance
	refused      bool
	consoleLost  uint32  // the Unix time since which its serial line is down; 0 = it is not
	consoleError *string // why it is down; a pointer keeps a sound machine small
	inventory    health.Edition
	concerns     *concerns

	// From its health record.
	recordRev    node.Rev
	recordIsRead bool // false = it may have changed since
	spotless     bool
	coverage     health.Coverage
	hasFaults    bool // of its parts, so they are read in each turn
	hasEntries   bool // that are problems, so the logs are read in whole: a mark may end them
	hasSilence   bool
	hasSigns     bool
	listsConsole bool
	expiry       string // the notice of its certificate
	listed       *concerns

	// What the visits have seen. The record has an older copy, or none.
	signs             health.Signs // at the last reading of the parts
	reportedSigns     health.Signs // in the last look
	position          health.Position
	events            uint32
	readInventory     health.Edition
	seen              health.Sightings
	logGaps, partGaps []health.Gap

	visiting    bool
	visited     bool
	turnIsFull  bool      // its parts and its whole log are read in the next turn
	notBefore   time.Time // of the next visit, unless the BMC signals trouble for the first time
	turn        time.Time // of the next reading of its log
	silentSince time.Time // zero = it answers
	contactDue  time.Time // of the next look at that
	waitsSince  time.Time // its signs have changed, and no visit has followed; zero = they have not

	looks    []health.Look // that have yet to be recorded
	flushing int           // how many of them the running commit covers
}

func newMachine(n *node.Node, p health.Pulse, now time.Time, at pace) *machine {
	m := &machine{uuid: n.UUID, created: n.Created, events: p.Events, notBefore: now.Add(at.gap)}
	m.planTurn(now, at)
	return m
}

// fullEvery is the number of turns from one reading of a healthy machine's parts to the next: a day, by default. Some BMCs call their
// system well, and log nothing, while a part of it fails.
const fullEvery = 96

// phase returns how far a time is into a cycle of this machine. It goes by the wall clock, so that restarts neither repeat some
// machines nor starve others.
func (m *machine) phase(at time.Time, cycle time.Duration) time.Duration {
	h := fnv.New64a()
	_, _ = h.Write([]byte(m.uuid)) // it cannot fail
	return time.Duration((uint64(at.UnixNano()) + h.Sum64()>>1) % uint64(cycle))
}

// planTurn sets the next turn. A full reading waits for the end of a gap, so that those of many machines run side by side: each takes
// dozens of round trips, and waking up for an answer costs more than handling it (ADR 66).
func (m *machine) planTurn(now time.Time, at pace) {
	m.turn = now.Add(at.interval - m.phase(now, at.interval))
	m.turnIsFull = m.phase(m.turn, fullEvery*at.interval) < at.interval
	if m.turnIsFull {
		m.turn = m.turn.Add(at.gap - time.Duration(m.turn.UnixNano())%at.gap)
	}
}

func (m *machine) readNode(n *node.Node, bmc string, examinable bool, now time.Time) {
	if m.bmc != "" && m.bmc != bmc {
		m.coverage, m.signs, m.position = health.NotChecked, 0, health.Position{}
		m.spotless, m.logGaps, m.partGaps = false, nil, nil
	}
	leftAlone := health.LeftAlone(n)
	if m.leftAlone && !leftAlone && m.hasFaults { // somebody may have repaired it
		m.turn = now
	}
	m.bmc, m.examinable, m.leftAlone, m.inventory = bmc, examinable, leftAlone, editionOf(n)
	m.givenUp, m.refused = n.Maintenance && n.Fault == node.FaultPower, n.Refused.OfStored()
	m.readConsole(n, now)
}

func (m *machine) readRecord(r health.Record) {
	m.hasFaults = r.Has(health.FromParts)
	m.hasSilence, m.expiry = r.ContactProblems()
	m.hasEntries = r.Has(health.FromLog)
	m.hasSigns = r.Has(health.FromSigns)
	awaitsWitness := func(p health.Problem) bool { return p.IsOpen() && p.Witness != "" }
	m.hasFaults = m.hasFaults || slices.ContainsFunc(r.Problems, awaitsWitness)
	m.listed = concernsIn(r)
	m.listsConsole = r.Has(health.FromConsole)
	m.spotless = r.Spotless(m.bmc)
	if r.Counted == m.inventory { // by an earlier owner
		m.readInventory = m.inventory
	}
	if m.coverage = health.NotChecked; r.BMC != m.bmc {
		return
	}
	if m.coverage = r.Coverage; !m.visited {
		m.signs, m.reportedSigns, m.position = r.Signs, r.Signs, r.Log
		m.partGaps = slices.DeleteFunc(slices.Clone(r.Gaps), func(g health.Gap) bool { return g.Source != health.FromParts })
	}
}

// noteContact adds a look if the BMC has been silent for two gaps, or has that problem already.
func (m *machine) noteContact(p health.Pulse, now time.Time, at pace) {
	contact := p.Contact
	switch {
	case !contact.Failed() && !m.givenUp:
		m.silentSince = time.Time{}
	case contact.Failed() && contact != health.Silent: // the reading has named its cause
	case m.refused:
		contact = health.RefusesLogin
	default:
		contact = health.Silent
	}
	lost := contact.Failed()
	if lost && m.silentSince.IsZero() {
		m.silentSince = now
	}
	lasts := lost && (m.givenUp || now.Sub(m.silentSince) >= 2*at.gap)
	matters := lasts || m.hasSilence
	awaitsCause := m.hasSilence && p.Contact == health.Untried // as after a takeover
	due := !now.Before(m.contactDue) && len(m.looks) == 0
	if matters && due && !awaitsCause {
		m.looks = append(m.looks, health.Look{At: now, BMC: m.bmc, Contact: contact, MaybeLogin: p.MaybeLogin})
		m.contactDue = now.Add(at.gap)
	}
}

// noteExpiry adds a look if the problems do not show what the last answer has said about the BMC's certificate.
func (m *machine) noteExpiry(p health.Pulse, now time.Time) {
	differs := p.Contact == health.Answers && p.Expiry.Notice() != m.expiry
	if differs && len(m.looks) == 0 {
		m.looks = append(m.looks, health.Look{At: now, BMC: m.bmc, Expiry: new(p.Expiry)})
	}
}

// noteMachine adds a look if the problems do not show what the node's record says about its machine, its power and its disks.
func (m *machine) noteMachine(now time.Time) {
	if m.concerns.equal(m.listed) || len(m.looks) > 0 {
		return
	}

	c := m.concerns.orNone()
	m.looks = append(m.looks, health.Look{At: now, BMC: m.bmc, Machine: &c.check, StayedOff: &c.stayedOff, SelfOff: &c.selfOff, Unerased: &c.unerased})
}

// noteSigns adds a look at bad signs whose visit is late, as when thousands of machines fail at once. The machine is not ok meanwhile.
// One that gets no visits also needs looks at its good signs, until their problems have ended.
func (m *machine) noteSigns(p health.Pulse, now time.Time, at pace) {
	isNews := p.Signs.Bad() && p.Signs != m.reportedSigns
	recovers := !m.examinable && m.hasSigns && p.Signs == health.Heard
	switch {
	case p.Contact != health.Answers || m.leftAlone, !isNews && !recovers:
		m.waitsSince = time.Time{}
	case m.waitsSince.IsZero():
		m.waitsSince = now
	case now.Sub(m.waitsSince) >= at.gap/2 && len(m.looks) == 0:
		m.looks, m.reportedSigns = append(m.looks, health.Look{At: now, BMC: m.bmc, Signs: p.Signs}), p.Signs
	}
}

// reason is why a machine is visited, which decides how long it may wait.
type reason int

const (
	notDue reason = iota
	urgent
	turn
	first
)

// canWait reports whether a visit may give way to commands. A first check sends over a hundred requests, and waits for up to an interval.
func (m *machine) canWait(v visit, why reason, now time.Time, at pace) bool {
	isFirstCheck := v.asks && m.coverage == health.NotChecked
	return isFirstCheck && why != urgent && now.Before(m.notBefore.Add(at.interval))
}

// visitDue returns the visit that the machine needs now.
func (m *machine) visitDue(p health.Pulse, now time.Time) (visit, reason) {
	v := visit{
		machine: m, signs: p.Signs, events: p.Events, position: m.position, inventory: m.inventory != m.readInventory,
		asks: p.Contact == health.Answers && m.examinable && !m.leftAlone, rev: m.rev, bmc: m.bmc, logGaps: m.logGaps, partGaps: m.partGaps,
	}
	newTrouble := p.Signs.Bad() && p.Signs != m.signs
	firstAlarm := !m.visited && v.asks && newTrouble
	unfinished, tooSoon := m.visiting || len(m.looks) > 0, now.Before(m.notBefore) && !firstAlarm
	if unfinished || tooSoon {
		return v, notDue
	}
	settling := m.seen.Due(health.FromParts, health.FromSigns)
	settled := !settling.IsZero() && !now.Before(settling)
	differs, worthALook := p.Signs != m.signs || p.Signs != m.reportedSigns, m.signs != 0 || p.Signs.Bad()
	changed := p.Signs != 0 && differs && worthALook
	partsAreDue := changed || settled
	incomplete := m.coverage != health.Checked || slices.ContainsFunc(m.partGaps, func(g health.Gap) bool { return !g.Covered })
	v.parts = partsAreDue || m.hasFaults || incomplete
	v.position.Thorough = changed || m.hasEntries
	switch {
	case v.asks && (partsAreDue || p.Events != m.events):
		return v, urgent
	case v.asks && !now.Before(m.turn):
		if m.turnIsFull {
			v.parts, v.position.Thorough = true, true
		}
		return v, turn
	case v.asks && m.coverage == health.NotChecked:
		return v, first
	case !v.inventory:
		return v, notDue
	}
	if v.asks = false; m.visited {
		return v, turn
	}
	return v, first
}

// begin notes that a visit is in a queue.
func (m *machine) begin(v visit, now time.Time, at pace) {
	if m.visiting, m.visited = true, true; v.asks && !now.Before(m.turn) {
		m.planTurn(now, at)
	}
	if v.inventory {
		m.readInventory = m.inventory
	}
}

// end takes the result of a visit. A look without a time, or at an address that the node has left, is dropped.
func (m *machine) end(v visit, l health.Look, now time.Time, at pace) {
	if m.visiting, m.notBefore = false, now.Add(at.gap); l.At.IsZero() || l.BMC != m.bmc {
		if v.inventory {
			m.readInventory = health.Edition{}
		}
		return
	}
	m.logGaps, m.partGaps = v.logGaps, v.partGaps
	if l.Findings != nil {
		m.signs, m.coverage = v.signs, health.Unreadable // until apply has judged them
	}
	if l.Signs != 0 {
		m.reportedSigns = l.Signs
	}
	if l.News != nil {
		m.position = l.News.Position
	}
	if v.asks {
		m.events = v.events
	}
	if m.spotless && len(m.looks) == 0 && l.Uneventful(v.position) { // as nearly all are, so their records are not even decoded
		return
	}
	m.looks = append(m.looks, l)
}

// apply returns a record after the looks that the running commit covers.
func (m *machine) apply(r health.Record, at pace) (_ health.Record, changed bool) {
	if m.seen == nil {
		m.seen = health.Sightings{}
	}
	for _, l := range m.looks[:m.flushing] {
		next, differs := r.After(l, m.seen, at.gap)
		r, changed = next, changed || differs
	}
	m.readRecord(r)
	return r, changed
}

func (m *machine) flushed() {
	if m.looks, m.flushing = m.looks[m.flushing:], 0; len(m.looks) == 0 {
		m.looks = nil
	}
	if len(m.seen) == 0 {
		m.seen = nil // most machines are well, and need no map
	}
}
