// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"

	"ferrite/test/safety/internal/timeline"
)

// This file follows the addresses, cards and boards of a machine. It has I1.

type hardware struct {
	changes    map[timeline.Change]periods // in which the records may not have agreed with the hardware
	astrayAt   timeline.Time               // of the last timeline.Astray; 0 = there was none
	installing bool                        // this boot runs an installer
}

type period struct{ from, to timeline.Time }

// periods are in the order of time. Only the last can be open, and then lasts until timeline.Never.
type periods []period

func (all periods) overlap(from, to timeline.Time) bool {
	return slices.ContainsFunc(all, func(p period) bool { return p.from <= to && from <= p.to })
}

func (all periods) opened(at timeline.Time) periods {
	if all.overlap(timeline.Never, timeline.Never) {
		return all
	}
	return append(all, period{at, timeline.Never})
}

func (all periods) close(at timeline.Time) {
	if last := len(all) - 1; last >= 0 {
		all[last].to = min(all[last].to, at)
	}
}

func (j *judge) changed(c timeline.Change) { j.changes[c] = j.changes[c].opened(j.now) }

func (j *judge) inOrder() {
	for _, all := range j.changes {
		all.close(j.now)
	}
}

// reopenChanges follows a rewind, which undoes the operator's corrections and not the changes.
func (j *judge) reopenChanges(backup timeline.Time) {
	for c, all := range j.changes {
		if all.overlap(backup, j.now) {
			j.changed(c)
		}
	}
}

// changedSince reports whether the records have lacked one of some changes at any time since then.
func (j *judge) changedSince(since timeline.Time, changes ...timeline.Change) bool {
	return slices.ContainsFunc(changes, func(c timeline.Change) bool { return j.changes[c].overlap(since, j.now) })
}

// checkStop judges no older member. A new board must not make an agent look foreign, and neither a moved card a BMC.
func (j *judge) checkStop(e timeline.Stopped) {
	since := j.now - lookBack
	exchanged := j.changedSince(since, timeline.Addresses)

	row := Unchanged
	switch {
	case e.Disks:
		row = DisksAtRisk
	case exchanged, e.Agent && j.changedSince(since, timeline.BootCards):
		row = TakenMachine
	case !e.Agent && j.changedSince(since, timeline.Board):
		row = OwnMachine
	default:
		j.breach(Stops, since, "", "a false stop: %s", e.Text)
	}
	j.stops = append(j.stops, row)
}
