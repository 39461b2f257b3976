// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"
	"strings"
	"time"

	"ferrite/test/safety/internal/timeline"
)

// This file has the second half of H8: after the last stop, exactly those machines run that were meant to.
// What was meant follows from the machine, from the requests, and from what the API showed to the sender of a stop or restore.

// wish is what the users have meant for a machine.
type wish int

const (
	unclear wish = iota // either is right
	toRun
	toStayOff
	asItWas   // it was off. A late start may still count as running at the stop.
	byItsFlow // it stays off if the stop has interrupted its flow
)

type wishes struct {
	meant         wish
	meantSince    timeline.Time // later work has a say too
	firstStop     timeline.Request
	askedOff      wish // toStayOff = the last word before the stop was a power-off; toRun = it was none
	maintained    bool // a user's maintenance stands for certain
	inMaintenance bool // only that has made the wish toStayOff
	leftOver      bool // an earlier stop may have left the machine off, although it ran
	interrupted   bool // an earlier stop may have failed the node's flow
	shutdowns     int
}

// work are the intents of requests that may start a machine, or take it down.
const work = timeline.Starts | timeline.Interrupts | timeline.TakesForFree | timeline.GivesUpData | timeline.Unholds | timeline.Flashes |
	timeline.Installs | timeline.Adopts | timeline.Deletes

func mayStart(r timeline.Request) bool {
	return r.Intent&work != 0 && r.Intent&(timeline.KeepsOff|timeline.SwitchesOff) == 0
}

// followPower runs for each request, before that is added to the others.
func (j *judge) followPower(r timeline.Request) {
	accepted := r.Outcome == timeline.Accepted
	if r.Outcome != timeline.Refused && r.Intent&(timeline.EndsMaintenance|timeline.Deletes) != 0 {
		j.maintained = false
	}

	switch {
	case r.Outcome == timeline.Refused:
		if r.Intent&timeline.Undeploys != 0 && j.mayBeKeptOff() {
			j.noteRefusedTeardown(r)
		}
	case r.Intent&timeline.KeepsOff != 0:
		j.addStop(r)
	case r.Intent&timeline.Restores != 0:
		j.endStops(r)
	case r.Intent&timeline.SwitchesOff != 0:
		j.askedOff, j.meant = unclear, unclear
		if accepted {
			j.askedOff = toStayOff
		}
		if accepted && j.isKeptOff(r.Sent) {
			j.meant, j.meantSince = toStayOff, r.Answered
		}
	case r.Intent&timeline.Readdresses != 0 && j.meant == toRun && !j.isKeptOff(r.Sent):
		j.meant = unclear
	case r.Intent&timeline.BeginsMaintenance != 0:
		j.maintained = j.maintained || accepted
	case r.Intent&timeline.Starts != 0 && accepted:
		j.askedOff = toRun
	case mayStart(r) && j.askedOff == toStayOff:
		j.askedOff = unclear
	}
}

func (j *judge) noteRefusedTeardown(r timeline.Request) {
	if j.askedOff == toRun {
		j.askedOff = unclear
	}
	switch {
	case r.Barred && j.isKeptOff(r.Sent) && j.firstStop.Shown.State == "active":
		j.meant, j.meantSince = toStayOff, r.Answered
	case j.meant == toRun: // the stop may have been one of several obstacles
		j.meant = unclear
	}
}

// prompt is the time within which a stop must be answered for the look before it to count for a start that is under way.
const prompt = time.Second

// noteFirstStop notes whether the machine ran or was being started.
func (j *judge) noteFirstStop(r timeline.Request) {
	j.firstStop, j.meant, j.meantSince = r, unclear, r.Sent
	j.inMaintenance = false
	shown := r.Shown
	inUse := shown.State == "active" || shown.State == "rescue"
	free := shown.State == "available" && !j.leftOver
	tripped := inUse && !slices.Contains(j.bonds, timeline.StaysOn) // the power sync would have started it
	j.interrupted = j.interrupted && hasFailed(shown)

	switch {
	case shown.State == "", slices.Contains(j.bonds, timeline.Related), j.asked(timeline.SwitchesOff, r.Sent):
	case shown.InFlow() || shown.OnHold():
		j.meant = byItsFlow
	case j.interrupted:
	case shown.TargetPower == "power on":
		if r.Answered-r.Sent < prompt {
			j.meant = toRun
		}
	case shown.TargetPower == "power off":
		if j.askedOff == toStayOff {
			j.meant = toStayOff
		}
	case shown.Locked:
	case shown.Power == "power on":
		if j.askedOff == toRun && (j.on && (inUse || !j.ramdisk) || tripped) { // a start would not bring a waiting agent back
			j.meant = toRun
		}
	case shown.Power == "power off" && !j.on && (free || j.askedOff == toStayOff): // any other may be remembered (P11)
		j.meant = asItWas
	}
	j.interrupted = j.interrupted || shown.State == "" || shown.InFlow() || shown.OnHold()
	j.leftOver = j.meant != asItWas
}

func hasFailed(r timeline.Record) bool {
	return strings.HasSuffix(r.State, " failed") || r.State == "error"
}

// mostShutdowns is how often a machine may switch itself off and still be started again (P14).
const mostShutdowns = 2

// noteRestore follows a restore that may have ended the last stop, or that repeats one which has.
func (j *judge) noteRestore(r timeline.Request, wasKeptOff bool) {
	shown := r.Shown
	failed := hasFailed(shown) && shown.State != "adopt failed"
	racesPowerOff := j.meantSince > j.now

	switch {
	case shown.State == "", shown.InFlow(), shown.OnHold(), racesPowerOff:
		j.meant = unclear
	case j.meant == byItsFlow && failed:
		j.meant = toStayOff
	case j.meant == byItsFlow:
		j.meant = unclear
	case j.meant == toRun && j.maintained && wasKeptOff && !j.on && shown.Power == "power off" && shown.TargetPower == "":
		j.meant, j.inMaintenance = toStayOff, true
	case j.meant == toRun && (shown.Maintenance || j.shutdowns > mostShutdowns), j.inMaintenance && !j.maintained:
		j.meant = unclear
	}
	if j.meant != toStayOff && j.meant != asItWas && j.askedOff == toStayOff {
		j.askedOff = unclear
	}
}

// noteShutdown follows the tenant's own power-off, which the power sync may or may not undo.
func (j *judge) noteShutdown() {
	j.shutdowns++
	if j.meant != toStayOff || !j.isKeptOff(j.now) {
		j.meant = unclear
	}
}

// noteWrongReading follows a wrong address, by which a node may remember that another machine was running (P11).
func (j *judge) noteWrongReading() {
	if j.askedOff == toStayOff {
		j.askedOff = unclear
	}
}

// stillMeant returns the wish, unless another request may have had a say since.
func (j *judge) stillMeant() wish {
	if _, overtaken := j.lastMatching(mayStart, j.meantSince); overtaken || slices.Contains(j.bonds, timeline.Related) {
		return unclear
	}
	return j.meant
}

func (j *judge) checkWantedStart(sent timeline.Time) {
	switch meant := j.stillMeant(); {
	case meant != toStayOff && meant != asItWas:
	case sent > j.firstStop.Until && sent > j.meantSince:
		j.breach(KeptOff, j.firstStop.Sent, "", "the machine is started after the stop of %.2f, and was meant to stay off", j.firstStop.Sent.Seconds())
		j.meant = unclear
	case meant == asItWas:
		j.meant = unclear
	}
}

// MissesStart reports whether a machine is off, and must be started while its node is as shown.
func MissesStart(machine int, entries []timeline.Entry, shown timeline.Record) bool {
	return followed(machine, entries).missesStart(shown)
}

func (j *judge) missesStart(r timeline.Record) bool {
	leftOff := r.Maintenance || j.mayFlash(r) || slices.Contains(j.networks[:], timeline.Ours) // H4
	return !j.on && !leftOff && !j.mayBeKeptOff() && j.stillMeant() == toRun
}

func (j *judge) checkRestored(r timeline.Record) {
	if j.missesStart(r) {
		j.breach(KeptOff, j.firstStop.Sent, "", "the machine is off after the stop of %.2f, and was meant to run", j.firstStop.Sent.Seconds())
		j.meant = unclear
	}
}
