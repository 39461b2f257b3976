// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"bytes"
	"slices"
	"strings"
	"time"
)

// Look is what one visit has found out about a machine. A zero field was not looked at.
type Look struct {
	At       time.Time
	BMC      string // its address
	Contact  Contact
	Expiry   *Expiry
	Signs    Signs
	Findings *Findings // an empty Partial one if the reading has failed
	News     *News
	LogGaps  *[]Gap // of the last reading of the event logs, which may have failed as a whole
	Stock    *Inventory
	Machine  *MachineCheck

	StayedOff *bool    // as the node's record says
	SelfOff   *Fault   // likewise
	Unerased  *[]Fault // likewise

	ConsoleError *string // why its line has stayed down; "" = it is back
	MaybeLogin   bool    // a silent BMC may have refused the login
}

// Uneventful reports whether the look has only found that there is nothing new in the event logs of the last position. Such a look leaves
// a Spotless record as it is.
func (l Look) Uneventful(last Position) bool {
	onlyTheLog := l.Contact == Untried && l.Findings == nil && l.Stock == nil
	if !onlyTheLog || l.News == nil || l.Signs.Bad() {
		return false
	}
	nothingNew := len(l.News.Entries)+len(l.News.Gaps) == 0 && !l.News.Full
	return nothingNew && l.News.Position.sameLogs(last)
}

// How problems change over time. They bound the commits of a machine whose sensor flaps.
const (
	maxProblems = 24 // of one machine
	// flapsFrom is the number of beginnings from which a problem ends only after calmFactor settling times.
	flapsFrom  = 3
	calmFactor = 60
	// remembered is how long an ended problem can come back as the same one.
	remembered = 24 * time.Hour
	// EntryLife is how long an entry of an event log is a problem, unless it is repeated.
	EntryLife = 7 * 24 * time.Hour
)

// Sighting is what the node's owner knows about an open problem beyond its record.
type Sighting struct {
	Last        time.Time // when it was last seen
	BetterSince time.Time // since when it has been absent or less severe; zero = it is not
	Due         time.Time // when a look can confirm that
}

// Sightings are kept by Problem.Key, and only in memory.
type Sightings map[string]Sighting

// Due returns when the next look can end a problem of these sources; zero = none is about to end.
func (s Sightings) Due(sources ...Source) (first time.Time) {
	for key, x := range s {
		source, _, _ := strings.Cut(key, "/")
		sooner := first.IsZero() || x.Due.Before(first)
		if sooner && !x.Due.IsZero() && slices.Contains(sources, Source(source)) {
			first = x.Due
		}
	}
	return first
}

// After returns the record after a look, and whether it must be stored. It updates the sightings. A problem ends when two looks that
// are at least settle apart have found its part well. A look that finds nothing new changes no record (M2).
func (r Record) After(l Look, seen Sightings, settle time.Duration) (Record, bool) {
	before := r
	l.At = l.At.UTC()
	if r.BMC != l.BMC && r.BMC != "" { // it may be another machine
		r.BMC, r.Coverage, r.Signs, r.Log = "", NotChecked, 0, Position{}
		r.Gaps = nil
	}
	t := &tracker{all: slices.Clone(r.Problems), seen: seen, now: l.At, settle: settle}
	if l.Contact != Untried {
		t.observe(FromContact, l.Contact.faults(l.MaybeLogin), func(id string) bool { return id != expiryID })
	}
	if l.Expiry != nil {
		t.expiry(*l.Expiry)
	}
	if l.Findings != nil {
		t.observe(FromParts, l.Findings.Faults, l.Findings.showsWell)
		if r.Coverage, r.BMC = Unreadable, l.BMC; l.Findings.judges() {
			r.Coverage = Checked
		}
		r.Gaps = withGaps(r.Gaps, FromParts, l.Findings.Gaps, l.At, t.calm())
		t.endFrom(FromLog, func(p *Problem) bool { return l.Findings.witnesses(p.Fault) })
	}
	if l.Signs != 0 {
		t.signs(l.Signs)
	}
	if l.News != nil {
		t.news(l.News, l.Findings)
		if !r.Log.sameLogs(l.News.Position) {
			r.Log, r.BMC = l.News.Position, l.BMC
		}
	}
	if l.LogGaps != nil && len(r.Gaps)+len(*l.LogGaps) > 0 {
		r.Gaps, r.BMC = withGaps(r.Gaps, FromLog, *l.LogGaps, l.At, t.calm()), l.BMC
	}
	if l.Stock != nil {
		r.Stock = r.Stock.after(*l.Stock)
		t.replace(FromInventory, r.Stock.faults())
		if l.Stock.Edition.Inspected != 0 { // so that no later owner reads this inventory again
			r.Counted = l.Stock.Edition
		}
	}
	if l.Machine != nil {
		t.replace(FromIdentity, []Fault{l.Machine.Fault})
	}
	if l.Unerased != nil {
		t.replace(FromCleaning, *l.Unerased)
	}
	if l.StayedOff != nil {
		t.replace(FromOutage, stayedOffFaults(*l.StayedOff))
	}
	if l.SelfOff != nil {
		t.replace(FromSelfOff, []Fault{*l.SelfOff})
	}
	if l.ConsoleError != nil {
		t.replace(FromConsole, consoleFaults(*l.ConsoleError))
	}
	if r.Problems = t.result(); bytes.Equal(r.Encode(), before.Encode()) {
		return before, false
	}
	return r.refreshed(l, seen), true
}

// refreshed adds what is worth storing only together with a change.
func (r Record) refreshed(l Look, seen Sightings) Record {
	if l.Findings != nil {
		r.Signs = l.Signs
	}
	if l.News != nil {
		r.Log = l.News.Position
	}
	if l.Stock != nil {
		r.Counted = l.Stock.Edition
	}
	r.Problems = slices.DeleteFunc(r.Problems, func(p Problem) bool { return !p.IsOpen() && l.At.Sub(p.Ended) > remembered })
	for i, p := range r.Problems {
		if last := seen[p.Key()].Last; last.After(p.LastSeen) {
			r.Problems[i].LastSeen = last
		}
	}
	return r
}
