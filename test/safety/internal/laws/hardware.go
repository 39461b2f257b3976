// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"

	"ferrite/test/safety/internal/timeline"
)

// This file follows the addresses, cards and boards of a machine. It has I1, and the cases in which Ferrite takes it for another.

type hardware struct {
	changes    map[timeline.Change]periods // in which the records may not have agreed with the hardware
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

// unseenSince is changedSince for a change that has met a node without an identity.
func (j *judge) unseenSince(since timeline.Time, c, unread timeline.Change) bool {
	return slices.ContainsFunc(j.changes[c], func(p period) bool { return p.to >= since && j.changes[unread].overlap(p.from, p.to) })
}

// checkStop knows no exception. A new board must not make an agent look foreign, and neither a moved card a BMC.
func (j *judge) checkStop(e timeline.Stopped) {
	since := j.now - lookBack
	exchanged := j.changedSince(since, timeline.Addresses, timeline.BlindAddresses)

	row := OwnMachine
	switch {
	case e.Disks:
		row = DisksAtRisk
	case exchanged, e.Agent && j.changedSince(since, timeline.BootCards):
		row = TakenMachine
	case !e.Agent && j.changedSince(since, timeline.Board):
		row = UnknownMachine
	default:
		j.breaches = append(j.breaches, Breach{Law: Stops, At: j.now, Since: since, What: "a false stop: " + e.Text})
	}
	j.stops = append(j.stops, row)
}

// whyMistaken applies if Ferrite could not know that it dealt with the other machine of the pair.
func (j *judge) whyMistaken(law Law, since timeline.Time) Exception {
	recently := j.now - lookBack
	switch {
	case law == Writes, law == Rest && since == j.now: // flows must end and stops be lifted, whatever has been mistaken
		return ""
	case j.installing && (law == Data || law == Flash) && j.changedSince(recently, timeline.BootCards):
		return StrayInstaller
	case law == Data && j.unseenSince(recently, timeline.BootCards, timeline.Unread): // no record has the agent's serial number
		return BeforeFirstSight
	case law == Data && !j.installing: // an agent is compared by itself, whichever BMC has started it
		return ""
	default:
		return j.whyExchanged(min(since, j.now-lateEffect))
	}
}

func (j *judge) whyExchanged(since timeline.Time) Exception {
	switch {
	case j.changedSince(since, timeline.BlindAddresses):
		return NoIdentity
	case j.unseenSince(since, timeline.Addresses, timeline.Unread), j.unseenSince(since, timeline.Addresses, timeline.OtherUnread):
		return BeforeFirstSight
	default:
		return ""
	}
}

// whyNotInstalled applies if the node's installer may have run on the other machine, or the other node's on this one.
func (j *judge) whyNotInstalled() Exception {
	cards := j.changes[timeline.BootCards]
	own, asked := j.lastAsked(timeline.Installs, j.changedAt)
	wentAstray := asked && cards.overlap(own.Sent, own.Until+lookBack)
	cameHere := j.byInstaller && cards.overlap(j.changedAt-lookBack, j.changedAt)
	if wentAstray || cameHere {
		return StrayInstaller
	}
	return ""
}
