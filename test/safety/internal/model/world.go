// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package model

import (
	"fmt"
	"io"

	"ferrite/node/gate"
	"ferrite/test/safety/internal/timeline"
)

// World is a few machines and their timelines.
type World struct {
	Queue
	Machines []*Machine
	Did      gate.Acts // what commands have done since a caller has last cleared it

	GUIDs, Serials Labels // of new boards

	lines []line
	parts int
}

type line struct {
	machine *Machine // nil = all of them
	entry   timeline.Entry
}

// Add makes a machine that is off, and has empty disks and a BMC of its own.
func (w *World) Add(traits Traits, site Site) *Machine {
	m := &Machine{Traits: traits, Index: len(w.Machines), world: w, site: site}
	m.BMC, m.Address = m.Index, fmt.Sprint("192.0.2.", m.Index+1)
	m.Board, m.Cards = w.newBoard(), []string{w.newCard()}
	m.AddDisk(timeline.RootDisk)
	m.AddDisk(timeline.DataDisk)
	w.Machines = append(w.Machines, m)
	return m
}

// Damage reports which acts in Did could ruin a stranger's machine.
func (w *World) Damage() (erased, flashed, crashed bool) {
	return w.Did.Has(gate.Erases), w.Did.Has(gate.Flashes), w.Did.Has(gate.MayCrash)
}

// Log records an event of a machine, or of all if that is nil. A *timeline.Request may be completed afterwards.
func (w *World) Log(m *Machine, e timeline.Event) {
	w.lines = append(w.lines, line{m, timeline.Entry{At: w.Stamp(), Event: e}})
}

// Timeline returns the events of a machine, and those of all.
func (w *World) Timeline(m *Machine) []timeline.Entry {
	var entries []timeline.Entry
	for _, l := range w.lines {
		if l.machine != nil && l.machine != m {
			continue
		}
		if r, asked := l.entry.Event.(*timeline.Request); asked {
			l.entry.Event = *r
		}
		entries = append(entries, l.entry)
	}
	return entries
}

// Print writes the timelines of all machines as one, up to a time.
func (w *World) Print(out io.Writer, until timeline.Time) {
	for _, l := range w.lines {
		if l.entry.At > until {
			return
		}
		name := "all"
		if l.machine != nil {
			name = fmt.Sprint("m", l.machine.Index)
		}
		fmt.Fprintf(out, "%8.2f  %-3s  %-9s %.300s\n", l.entry.At.Seconds(), name, l.entry.Event.Source(), l.entry.Event)
	}
}
