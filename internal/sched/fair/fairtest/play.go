// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fairtest

import (
	"math/rand/v2"
	"slices"
	"testing"

	"ferrite/internal/sched/fair"
)

// Subject is a user of a fair.Queue. Work is numbered from 0 in the order of its arrival.
type Subject interface {
	Add(work int, line fair.Line)
	Abandon(work int) // it waits
	Finish(work int)  // it is under way
	// Admitted returns the work that has got a place since the last call, in order.
	Admitted() []int
}

const (
	moves    = 2000
	backlog  = 60
	patience = 8 // as Q1 states it
)

// game is what an observer knows about a Subject.
type game struct {
	t       *testing.T
	subject Subject
	limit   int

	lines             []fair.Line // of all work
	waiting, underWay []int
	places            map[fair.Line]int // that each caller holds

	// How often each has been passed over: a class, a caller within its class, and a line by its own caller.
	classPassed  map[fair.Class]int
	callerPassed map[fair.Line]int
	linePassed   map[fair.Line]int
}

// callers is the number of callers in each class.
const callers = 3

func callerOf(l fair.Line) fair.Line { return fair.Line{Caller: l.Caller, Class: l.Class} }

// Play keeps a Subject with that Queue.Limit overloaded, and then lets all its work end.
func Play(t *testing.T, seed uint64, limit int, subject Subject) {
	g := &game{
		t: t, subject: subject, limit: limit, places: map[fair.Line]int{},
		classPassed: map[fair.Class]int{}, callerPassed: map[fair.Line]int{}, linePassed: map[fair.Line]int{},
	}
	t.Logf("seed %d, limit %d", seed, limit)
	random := rand.New(rand.NewPCG(seed, 0))
	for range limit + moves {
		switch {
		case len(g.waiting) <= random.IntN(backlog):
			g.add(randomLine(random))
		case random.IntN(8) == 0:
			g.abandon(g.waiting[random.IntN(len(g.waiting))])
		default:
			g.finish(random.IntN(len(g.underWay)))
		}
		g.observe()
	}

	for len(g.underWay) > 0 {
		g.finish(0)
		g.observe()
	}
}

// randomLine prefers the lines that could starve the others. Rare callers hold few places, and so get spare ones.
func randomLine(random *rand.Rand) fair.Line {
	line := fair.Line{Continues: random.IntN(10) > 0}
	if random.IntN(4) == 0 {
		line.Class = fair.Class(random.IntN(int(fair.Classes)))
	}
	if random.IntN(20) == 0 {
		line.Caller = random.Uint32N(callers)
	}
	return line
}

func (g *game) add(line fair.Line) {
	work := len(g.lines)
	g.lines = append(g.lines, line)
	g.waiting = append(g.waiting, work)
	g.subject.Add(work, line)
}

func (g *game) abandon(work int) {
	g.stopWaiting(work)
	g.subject.Abandon(work)
}

func (g *game) finish(position int) {
	work := g.underWay[position]
	g.underWay = slices.Delete(g.underWay, position, position+1)
	g.places[callerOf(g.lines[work])]--
	g.subject.Finish(work)
}

// stopWaiting also clears the counts of those who have nothing left to wait for.
func (g *game) stopWaiting(work int) {
	g.waiting = slices.DeleteFunc(g.waiting, func(other int) bool { return other == work })
	line := g.lines[work]
	if !g.waits(func(l fair.Line) bool { return l.Class == line.Class }) {
		delete(g.classPassed, line.Class)
	}
	if !g.waits(func(l fair.Line) bool { return callerOf(l) == callerOf(line) }) {
		delete(g.callerPassed, callerOf(line))
	}
	if !g.waits(func(l fair.Line) bool { return l == line }) {
		delete(g.linePassed, line)
	}
}

func (g *game) waits(in func(fair.Line) bool) bool {
	return slices.ContainsFunc(g.waiting, func(work int) bool { return in(g.lines[work]) })
}

func (g *game) hasRoom(l fair.Line) bool {
	return len(g.underWay) < g.limit || fair.Spare(g.limit, g.places[callerOf(l)], len(g.underWay))
}

func (g *game) observe() {
	for _, work := range g.subject.Admitted() {
		g.judge(work)
		g.stopWaiting(work)
		g.underWay = append(g.underWay, work)
		g.places[callerOf(g.lines[work])]++
	}
	if g.waits(g.hasRoom) {
		g.t.Fatal("work waits although there is a place for it")
	}
}

// judge checks one turn against all the work that could have had it.
func (g *game) judge(work int) {
	line := g.lines[work]
	oldest := slices.IndexFunc(g.waiting, func(other int) bool { return g.lines[other] == line })
	if oldest < 0 || g.waiting[oldest] != work {
		g.t.Fatalf("work %d is not the oldest that waits in %+v", work, line)
	}
	if !g.hasRoom(line) {
		g.t.Fatalf("work %d exceeds the limit", work)
	}

	classes := map[fair.Class]bool{}
	peers := map[fair.Line]bool{}
	ownLines := map[fair.Line]bool{}
	for _, other := range g.waiting {
		l := g.lines[other]
		if g.hasRoom(l) {
			classes[l.Class] = true
			peers[callerOf(l)] = l.Class == line.Class
			ownLines[l] = callerOf(l) == callerOf(line)
		}
	}
	passOver(g.t, g.classPassed, classes, line.Class, patience+1) // two classes may be due at once
	passOver(g.t, g.callerPassed, peers, callerOf(line), callers-1)
	passOver(g.t, g.linePassed, ownLines, line, patience)
}

// passOver counts a turn against the rivals of the one that has got it.
func passOver[K comparable](t *testing.T, passed map[K]int, rivals map[K]bool, chosen K, most int) {
	delete(passed, chosen)
	for rival, competes := range rivals {
		if !competes || rival == chosen {
			continue
		}
		passed[rival]++
		if passed[rival] > most {
			t.Fatalf("%+v has been passed over %d times, now for %+v", rival, passed[rival], chosen)
		}
	}
}
