// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package timeline

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
)

// Time counts from the start of the run.
type Time = time.Duration

// Entry is an event with its time.
type Entry struct {
	At    Time
	Event Event
}

// Log holds the timelines of all machines.
type Log struct {
	start time.Time

	mu       sync.Mutex // guards below, and the requests in them
	machines [][]Entry
	shared   []Entry
	rewinds  int
	mixed    bool
	troubled bool
}

// New starts the clock of a run.
func New(machines int) *Log { return &Log{start: time.Now(), machines: make([][]Entry, machines)} }

// Now reads that clock.
func (l *Log) Now() Time { return time.Since(l.start) }

// Add records an event of one machine.
func (l *Log) Add(machine int, e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.machines[machine] = append(l.machines[machine], Entry{l.Now(), e})
}

// AddToAll records an event of the conductors.
func (l *Log) AddToAll(e Event) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shared = append(l.shared, Entry{l.Now(), e})
	switch e := e.(type) {
	case Rewound:
		l.rewinds++
	case Mixed:
		l.mixed = bool(e)
	}
}

// Mixed returns the last event of that type.
func (l *Log) Mixed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.mixed
}

// SetTroubled says whether the conductors have a fault, or have yet to recover from one.
func (l *Log) SetTroubled(troubled bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.troubled = troubled
}

// Calm reports whether all conductors are sound, and run the binary under test.
func (l *Log) Calm() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.troubled && !l.mixed
}

// Rewinds counts the events Rewound so far.
func (l *Log) Rewinds() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.rewinds
}

// Ask records a request before it is sent. Until update says otherwise, it may take effect at any time.
func (l *Log) Ask(r Request, machines ...int) (update func(change func(*Request))) {
	r.Sent, r.Answered, r.Until = l.Now(), Never, Never
	for _, i := range machines {
		l.Add(i, &r)
	}
	return func(change func(*Request)) {
		l.mu.Lock()
		defer l.mu.Unlock()
		change(&r)
	}
}

// Of returns a copy of a machine's timeline, with the events of the conductors.
func (l *Log) Of(machine int) []Entry {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := slices.Concat(l.machines[machine], l.shared)
	for i, e := range all {
		if r, ok := e.Event.(*Request); ok {
			all[i].Event = *r
		}
	}
	slices.SortStableFunc(all, func(a, b Entry) int { return cmp.Compare(a.At, b.At) })
	return all
}

// Print writes one line for each entry. A line that only repeats the one before it is left out.
func Print(w io.Writer, entries []Entry) {
	last := ""
	for _, e := range entries {
		line := fmt.Sprintf("%-9s %s", e.Event.Source(), e.Event)
		if line != last {
			fmt.Fprintf(w, "%8.2f  %.400s\n", e.At.Seconds(), line)
		}
		last = line
	}
}
