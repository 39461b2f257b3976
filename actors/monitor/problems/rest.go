// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/health"
	"ferrite/persistence/fact"
)

// Nearly all machines have nothing to do at a tick. Looking each one up would cost more than the power sync does, so a tick only compares
// its pulse with the one that stood at the same position last time.

// rest says that a machine needs nothing before a time, unless its pulse or its record changes. The zero value says nothing.
type rest struct {
	pulse   health.Pulse
	until   time.Duration // since Watcher.began
	machine *machine
}

// restsUntil returns when a machine without a visit that is due must be looked at again. It lists each time that noteContact, visitDue,
// noteConsole and noteSigns compare with the clock.
func (m *machine) restsUntil(asks bool, now time.Time, at pace) time.Time {
	unfinished := m.visiting || len(m.looks) > 0
	watchesContact, watchesSigns := m.hasSilence || !m.silentSince.IsZero(), !m.waitsSince.IsZero()
	switch settling := m.seen.Due(health.FromParts, health.FromSigns); {
	case unfinished, watchesContact, watchesSigns, m.watchesConsole():
		return now
	case now.Before(m.notBefore):
		return m.notBefore
	case !asks:
		return now.Add(at.interval)
	case !settling.IsZero() && settling.Before(m.turn):
		return settling
	}
	return m.turn
}

// mostChanges is how many changes of the log a tick reads. After more, it reads all health records instead.
const mostChanges = 20_000

// noteChangedRecords marks the machines whose health records were written since its last call, and ends their rests. mu is held.
func (w *Watcher) noteChangedRecords() {
	from := w.read
	w.read = w.Board.store.Applied()
	if w.Board.changedAt() <= from {
		return
	}
	list, ok := w.Board.store.Deltas(from, w.read, mostChanges)
	if !ok || len(list) >= mostChanges {
		for _, m := range w.machines {
			w.rouse(m)
		}
		return
	}
	for _, d := range list {
		if uuid, is := strings.CutPrefix(d.Key.ID, fact.Health.Key().ID); is && w.machines[uuid] != nil {
			w.rouse(w.machines[uuid])
		}
	}
}

// noteIntruders has the nodes read again whose machines another node has reached, now or at the last call. mu is held.
func (w *Watcher) noteIntruders() {
	if w.Intruders == nil {
		return
	}
	before := w.intruders
	w.intruders = w.Intruders()

	for _, reached := range []map[string][]*node.Node{before, w.intruders} {
		for uuid := range reached {
			if m := w.machines[uuid]; m != nil {
				m.rev = 0
				w.rouse(m)
			}
		}
	}
}

func (w *Watcher) rouse(m *machine) {
	if m.recordIsRead = false; w.isListed(m) {
		w.rests[m.place].until = 0
	}
}

// isListed reports whether the power sync had the machine at the last tick.
func (w *Watcher) isListed(m *machine) bool {
	return m.place < len(w.rests) && w.rests[m.place].machine == m
}
