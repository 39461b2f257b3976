// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package controller

import (
	"slices"
	"time"
)

// holdTime is how long the place of an interrupted request stays closed to all but commands. It exceeds the pauses between a command's
// tries. Without it, each poll of a power command would leave another abandoned request at the BMC.
const holdTime = 15 * time.Second

// Interrupter ends a request in flight, which then asks for a place again. Interrupt must not wait.
type Interrupter interface{ Interrupt() }

// CountCommands adds to the number of commands that are under way, with or without a place.
func (q *Queue) CountCommands(more int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.commands += more
	q.admitWaiting()
}

func (q *Queue) isCommand(p *Place) bool {
	return p.request.Command || p.request.Errand && q.commands > 0
}

// fits reports whether the requests in flight leave p some room. share says how much of it each of them takes. A command interrupts
// the newest ones in its way (S29).
func (q *Queue) fits(p *Place, room int, share func(*Place) int) bool {
	for i := range q.flying {
		if f := &q.flying[i]; !f.interrupted || !q.isCommand(p) {
			room -= share(f)
		}
	}
	for i := len(q.flying) - 1; i >= 0 && room <= 0 && q.isCommand(p); i-- {
		if f := &q.flying[i]; !f.interrupted && f.request.Interrupter != nil && share(f) > 0 {
			f.request.Interrupter.Interrupt()
			f.interrupted, q.abandoned = true, time.Now()
			q.holdPlaces()
			room += share(f)
		}
	}
	return room > 0
}

func oneIf(counts bool) int {
	if counts {
		return 1
	}
	return 0
}

// holdPlaces begins holdTime anew.
func (q *Queue) holdPlaces() {
	if q.hold != nil {
		q.hold.Stop()
	}
	q.hold = time.AfterFunc(holdTime, func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		q.flying = slices.DeleteFunc(q.flying, func(f Place) bool { return f.interrupted })
		q.admitWaiting()
	})
}
