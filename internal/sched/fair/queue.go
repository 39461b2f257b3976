// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package fair

import (
	"iter"
	"slices"
)

// patience is how often waiting work is passed over for more urgent work before it gets one turn.
const patience = 8

// Queue orders waiting work, and bounds the work that is under way.
type Queue[T any] struct {
	// Limit is how much may be under way. Only callers that have little under way may exceed it: see Spare.
	Limit int
	// Abandoned reports whether nobody waits for some work any more. Pop drops such work, which uses up no turn.
	// It may be nil.
	Abandoned func(T) bool

	callers  map[Line]*caller[T]   // those with work that waits or is under way; the keys lack Continues
	turns    [Classes][]*caller[T] // those with work that waits, the next one first
	passed   [Classes]int          // see choose
	waiting  [Classes]int
	underWay int
}

// The stages of work, the more urgent first.
const (
	continuing = iota
	beginning
	stages
)

// caller is the work of one caller in one class.
type caller[T any] struct {
	key      Line
	waiting  [stages][]T
	passed   [stages]int // see choose
	underWay int
}

func (c *caller[T]) waits() bool { return len(c.waiting[continuing])+len(c.waiting[beginning]) > 0 }

func keyOf(l Line) Line { return Line{Caller: l.Caller, Class: l.Class} }

// Spare reports whether a caller gets one more place although a limit is reached. It may have a 64th of the limit, and all callers together
// a quarter more than the limit. Without that, a caller who holds all places would decide when the next one is served.
func Spare(limit, own, all int) bool { return own < limit/64 && all < limit+limit/4 }

// Push adds work.
func (q *Queue[T]) Push(l Line, work T) {
	if q.callers == nil {
		q.callers = map[Line]*caller[T]{}
	}
	c := q.callers[keyOf(l)]
	if c == nil {
		c = &caller[T]{key: keyOf(l)}
		q.callers[keyOf(l)] = c
	}
	if !c.waits() {
		q.turns[l.Class] = append(q.turns[l.Class], c)
	}
	stage := beginning
	if l.Continues {
		stage = continuing
	}
	c.waiting[stage] = append(c.waiting[stage], work)
	q.waiting[l.Class]++
}

// Pop returns the work whose turn it is, which is under way until Done. It returns false if none waits, or none may begin.
func (q *Queue[T]) Pop() (work T, ok bool) {
	for {
		var next [Classes]int
		var ready [Classes]bool
		for class, turns := range q.turns {
			next[class] = slices.IndexFunc(turns, q.admits)
			ready[class] = next[class] >= 0
		}
		class := choose(ready[:], q.passed[:])
		if class < 0 {
			return work, false
		}

		c := q.turns[class][next[class]]
		readyStages := []bool{len(c.waiting[continuing]) > 0, len(c.waiting[beginning]) > 0}
		stage := choose(readyStages, c.passed[:])
		first := c.shift(stage)
		q.waiting[class]--
		if q.Abandoned != nil && q.Abandoned(first) {
			q.afterDrop(c, next[class])
			continue
		}

		countTurn(class, ready[:], q.passed[:])
		countTurn(stage, readyStages, c.passed[:])
		q.begin(c, next[class])
		return first, true
	}
}

func (q *Queue[T]) admits(c *caller[T]) bool {
	return !q.Full() || Spare(q.Limit, c.underWay, q.underWay)
}

// shift removes the oldest work of a stage.
func (c *caller[T]) shift(stage int) T {
	line := c.waiting[stage]
	work := line[0]
	clear(line[:1]) // the array must not keep it alive
	c.waiting[stage] = line[1:]
	if len(line) == 1 {
		c.passed[stage] = 0
	}
	return work
}

// begin gives a place to a caller, and moves it from its position to the end of its class.
func (q *Queue[T]) begin(c *caller[T], position int) {
	c.underWay++
	q.underWay++

	class := c.key.Class
	q.turns[class] = slices.Delete(q.turns[class], position, position+1)
	if c.waits() {
		q.turns[class] = append(q.turns[class], c)
	}
}

// afterDrop follows the removal of abandoned work. Its caller keeps its position if it has more.
func (q *Queue[T]) afterDrop(c *caller[T], position int) {
	if c.waits() {
		return
	}
	class := c.key.Class
	q.turns[class] = slices.Delete(q.turns[class], position, position+1)
	if len(q.turns[class]) == 0 {
		q.passed[class] = 0
	}
	q.forgetIfIdle(c)
}

// choose returns the first choice that is ready, unless a later one has run out of patience; -1 = none is ready.
// passed counts how often each has been passed over since its last turn.
func choose(ready []bool, passed []int) int {
	chosen := -1
	for i := range ready {
		if ready[i] && (chosen < 0 || passed[i] >= patience) {
			chosen = i
		}
	}
	return chosen
}

// countTurn records that one choice has got a turn. A choice that could not have taken the place keeps its count.
func countTurn(chosen int, ready []bool, passed []int) {
	for i := range ready {
		if ready[i] {
			passed[i]++
		}
	}
	passed[chosen] = 0
}

// Done ends work that Pop has returned.
func (q *Queue[T]) Done(l Line) {
	c := q.callers[keyOf(l)]
	c.underWay--
	q.underWay--
	q.forgetIfIdle(c)
}

func (q *Queue[T]) forgetIfIdle(c *caller[T]) {
	if c.underWay == 0 && !c.waits() {
		delete(q.callers, c.key)
	}
}

// Full reports whether the limit is reached.
func (q *Queue[T]) Full() bool { return q.underWay >= q.Limit }

// Waiting returns how much waits in each class.
func (q *Queue[T]) Waiting() [Classes]int { return q.waiting }

// Len returns how much waits in all.
func (q *Queue[T]) Len() (n int) {
	for _, some := range q.waiting {
		n += some
	}
	return n
}

// Heads yields the work that has waited longest in each line.
func (q *Queue[T]) Heads() iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, c := range q.callers {
			for _, line := range c.waiting {
				if len(line) > 0 && !yield(line[0]) {
					return
				}
			}
		}
	}
}
