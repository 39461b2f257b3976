// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package health

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"ferrite/node"
)

// tracker applies one look to the problems of a machine.
type tracker struct {
	all    []Problem
	seen   Sightings
	now    time.Time
	settle time.Duration
}

func (t *tracker) calm() time.Duration { return calmFactor * t.settle }

// observe applies a source that shows the present state: all its faults, and which other parts are well.
func (t *tracker) observe(source Source, faults []Fault, well func(id string) bool) {
	present := worstByID(faults)
	for i := range t.all {
		p := &t.all[i]
		if !p.IsOpen() || p.Source != source {
			continue
		}
		switch _, found := present[p.ID]; {
		case found:
		case !well(p.ID):
			t.seen[p.Key()] = Sighting{Last: t.seen[p.Key()].Last}
		case t.settled(p):
			t.end(p)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(present)) {
		t.see(source, present[id])
	}
}

func worstByID(faults []Fault) map[string]Fault {
	by := map[string]Fault{}
	for _, f := range faults {
		f = f.bounded()
		if Worse(f.Severity, by[f.ID].Severity) {
			by[f.ID] = f
		}
	}
	return by
}

// settled notes that a problem is better, and reports whether it has been for long enough.
func (t *tracker) settled(p *Problem) bool {
	s, wait := t.seen[p.Key()], t.settle
	if p.Times >= flapsFrom {
		wait = t.calm()
	}
	s.BetterSince = cmp.Or(s.BetterSince, t.now)
	s.Due = s.BetterSince.Add(wait)
	t.seen[p.Key()] = s
	return !t.now.Before(s.Due)
}

func (t *tracker) end(p *Problem) {
	if last := t.seen[p.Key()].Last; last.After(p.LastSeen) {
		p.LastSeen = last
	}
	p.Ended = t.now
}

// see records a fault that is present.
func (t *tracker) see(source Source, f Fault) {
	fresh := Problem{Fault: f, Source: source, FirstSeen: t.now, LastSeen: t.now, Changed: t.now, Times: 1}
	key, sighting := fresh.Key(), Sighting{Last: t.now}
	i := slices.IndexFunc(t.all, func(p Problem) bool { return p.Source == source && p.ID == f.ID })
	if i < 0 {
		t.all, t.seen[key] = append(t.all, fresh), sighting
		return
	}
	p := &t.all[i]
	otherSerial := f.Serial != "" && p.Serial != "" && f.Serial != p.Serial
	otherPart := otherSerial && t.now.Sub(p.Changed) >= t.settle
	switch {
	case otherPart, !p.IsOpen() && t.now.Sub(p.Ended) > remembered:
		*p = fresh
	case !p.IsOpen(), Worse(f.Severity, p.Severity):
		if Worse(f.Severity, p.Severity) || t.now.Sub(p.Ended) > t.calm() {
			p.Ack = nil // this is news
		}
		p.Fault, p.Ended, p.Changed, p.Times = f, time.Time{}, t.now, p.Times+1
	case Worse(p.Severity, f.Severity) && source != FromLog:
		if t.settled(p) {
			p.Fault, p.Changed = f, t.now
		} else {
			sighting.BetterSince, sighting.Due = t.seen[key].BetterSince, t.seen[key].Due
		}
	case f.Severity == p.Severity && f.Cause() != p.Cause() && t.now.Sub(p.Changed) >= t.calm():
		p.Fault, p.Changed = f, t.now
	}
	t.seen[key] = sighting
}

// signs lists those signs that no part explains.
func (t *tracker) signs(s Signs) {
	explained := func(sign Fault) bool {
		return slices.ContainsFunc(t.all, func(p Problem) bool { return p.IsOpen() && p.Source == FromParts && p.Explains(sign) })
	}
	t.all = slices.DeleteFunc(t.all, func(p Problem) bool { return p.IsOpen() && p.Source == FromSigns && explained(p.Fault) })
	t.observe(FromSigns, slices.DeleteFunc(s.faults(), explained), func(string) bool { return true })
}

// LogFull is the fault of a log that takes no more entries.
var LogFull = Fault{ID: "full", Kind: EventLog, Condition: Full, Severity: node.HealthWarning, Text: "New events are lost until the log is cleared."}

// news applies an event log. A problem from it ends with an entry that says so, with a clearing, or with its age.
// found is what the parts have shown after the log was read; nil = they were not read.
func (t *tracker) news(n *News, found *Findings) {
	t.endFrom(FromLog, func(p *Problem) bool {
		if p.ID == LogFull.ID {
			return !n.Full
		}
		return n.Cleared && !p.OnBoard || t.now.Sub(p.LastSeen) > EntryLife
	})
	if n.Full {
		t.see(FromLog, LogFull)
	}
	over := map[string]bool{}
	var faults []Fault
	for _, e := range slices.Backward(n.Entries) {
		unconfirmed := e.Witness != "" && !found.witnesses(e.Fault)
		switch f := e.bounded(); {
		case e.Over:
			over[f.ID] = true
		case (e.Lasting || unconfirmed) && !over[f.ID]:
			faults = append(faults, f)
		}
	}
	present := worstByID(faults)
	t.endFrom(FromLog, func(p *Problem) bool { return over[p.ID] && present[p.ID].ID == "" })
	for _, id := range slices.Sorted(maps.Keys(present)) {
		t.see(FromLog, present[id])
	}
	for i, p := range t.all { // the age must survive a takeover
		if repeated := p.Source == FromLog && present[p.ID].ID != ""; repeated && t.now.Sub(p.LastSeen) >= t.calm() {
			t.all[i].LastSeen = t.now
		}
	}
}

func (t *tracker) endFrom(source Source, ends func(*Problem) bool) {
	for i := range t.all {
		if p := &t.all[i]; p.IsOpen() && p.Source == source && ends(p) {
			t.end(p)
		}
	}
}

// replace applies a source that does not flap, such as an inventory, so each change counts at once.
func (t *tracker) replace(source Source, faults []Fault) {
	present := worstByID(faults)
	t.endFrom(source, func(p *Problem) bool { return present[p.ID] != p.Fault })
	for _, id := range slices.Sorted(maps.Keys(present)) {
		t.all = slices.DeleteFunc(t.all, func(p Problem) bool { return p.Source == source && p.ID == id && !p.IsOpen() })
		t.see(source, present[id])
	}
}

// result orders and bounds the problems, and keeps the sightings of the open ones. Of equally severe ones, the older stay.
func (t *tracker) result() []Problem {
	weight := func(p Problem) int {
		if !p.IsOpen() {
			return -1
		}
		return rank(p.Severity)
	}
	slices.SortStableFunc(t.all, func(a, b Problem) int { return cmp.Compare(weight(b), weight(a)) })
	t.all = t.all[:min(len(t.all), maxProblems)]
	maps.DeleteFunc(t.seen, func(key string, _ Sighting) bool {
		return !slices.ContainsFunc(t.all, func(p Problem) bool { return p.IsOpen() && p.Key() == key })
	})
	if len(t.all) == 0 {
		return nil
	}
	return t.all
}
