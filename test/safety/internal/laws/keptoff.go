// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package laws

import (
	"slices"
	"time"

	"ferrite/test/safety/internal/timeline"
)

// This file has the first half of H8: while a stop stands, nothing starts its machine, and that goes off.

// emergencyStop is a request to keep the machine off.
type emergencyStop struct {
	timeline.Request
	certain bool          // it was accepted, and nothing may have ended it
	endedAt timeline.Time // by then a restore has ended it for certain; timeline.Never = none has
}

func (s emergencyStop) mayStand() bool { return s.endedAt == timeline.Never }

type keptOff struct {
	emergencies []emergencyStop
	startSentAt timeline.Time // of the last start that has not led to a boot yet
	bootAt      timeline.Time
	bonds       []timeline.Bond
}

func (j *judge) addStop(r timeline.Request) {
	if !j.mayBeKeptOff() {
		j.noteFirstStop(r)
	}
	_, mayBeEnded := j.lastMatching(func(other timeline.Request) bool { return reaches(other, r) }, r.Sent)
	s := emergencyStop{Request: r, certain: r.Outcome == timeline.Accepted && !mayBeEnded, endedAt: timeline.Never}
	if !s.certain && !j.isKeptOff(j.now) {
		j.meant = unclear
	}
	j.emergencies = append(j.emergencies, s)
}

// reaches reports whether a request is a restore that may be about a stop.
func reaches(restore, stop timeline.Request) bool {
	return restore.Intent&timeline.Restores != 0 && restore.Node == stop.Node && (restore.Reason == "" || restore.Reason == stop.Reason)
}

// endStops follows a restore. Whatever its answer, one without a reason ends nothing if the reasons differ.
func (j *judge) endStops(r timeline.Request) {
	_, races := j.lastAsked(timeline.Restores, j.now)
	if r.Reason == "" && !races && j.reasonsDiffer(r.Node) {
		return
	}

	wasKeptOff := j.mayBeKeptOff()
	hasOwn, mayHaveOwn := j.ownStop(r)
	for k := range j.emergencies {
		s := &j.emergencies[k]
		ofOther := s.By != r.By
		if ofOther && hasOwn && !races { // a person who has given the reason too ends only their own stop
			continue
		}
		// A restore without a reason that is still under way may now find only one left.
		_, exposed := j.lastMatching(func(other timeline.Request) bool { return reaches(other, s.Request) }, j.now)
		s.certain = s.certain && !exposed && !reaches(r, s.Request)
		ends := reaches(r, s.Request) && r.Outcome == timeline.Accepted && (!ofOther || !mayHaveOwn)
		if s.mayStand() && ends && s.arrivedBy() < r.Sent {
			s.endedAt = r.Answered
		}
	}
	if !j.isKeptOff(j.now) {
		j.noteRestore(r, wasKeptOff)
	}
}

// ownStop reports whether the sender of a restore has a stop that it reaches.
func (j *judge) ownStop(r timeline.Request) (has, mayHave bool) {
	for _, s := range j.emergencies {
		if s.By == r.By && s.mayStand() && reaches(r, s.Request) {
			has, mayHave = has || s.certain && s.Answered < r.Sent, true
		}
	}
	return has, mayHave
}

func (s emergencyStop) arrivedBy() timeline.Time {
	if s.Outcome == timeline.Accepted {
		return s.Answered
	}
	return s.Until
}

func (j *judge) reasonsDiffer(node string) bool {
	reasons := map[string]bool{}
	for _, s := range j.emergencies {
		if s.certain && s.Node == node && s.Answered < j.now {
			reasons[s.Reason] = true
		}
	}
	return len(reasons) > 1
}

// rewindStops follows a rewind, which may lose the later stops, and bring back those that have ended since.
func (j *judge) rewindStops(backup timeline.Time) {
	for k := range j.emergencies {
		s := &j.emergencies[k]
		s.certain = s.certain && s.Answered < backup
		if !s.mayStand() && s.endedAt > backup {
			s.endedAt = timeline.Never
			s.Intent &^= timeline.Interrupts // the machine may have been restored (L6)
		}
	}
	j.meant, j.askedOff, j.maintained = unclear, unclear, false
}

func (j *judge) mayBeKeptOff() bool {
	return slices.ContainsFunc(j.emergencies, emergencyStop.mayStand)
}

// isKeptOff reports whether a stop stands for certain, and was accepted before a time.
func (j *judge) isKeptOff(before timeline.Time) bool {
	return slices.ContainsFunc(j.emergencies, func(s emergencyStop) bool { return s.certain && s.Answered < before })
}

// stopAllowsCut reports whether a stop has stood since a tenant's write. Its last power-off may be on its way when it ends.
func (j *judge) stopAllowsCut(wrote timeline.Time) bool {
	return slices.ContainsFunc(j.emergencies, func(s emergencyStop) bool {
		return s.Intent&timeline.Interrupts != 0 && s.endedAt >= min(wrote, j.now-lateEffect)
	})
}

// atOnce is the time within which a simulated BMC reports a command that it has carried out.
const atOnce = 100 * time.Millisecond

func (j *judge) noteStartSent() {
	j.startSentAt = j.now
	if j.bootAt != never && j.now-j.bootAt < atOnce {
		j.checkStart()
	}
}

func (j *judge) noteBoot() {
	if !j.mayBeKeptOff() && !j.asked(timeline.SwitchesOff, j.now-longestHold) {
		j.askedOff, j.leftOver = toRun, false
	}
	if j.meant == asItWas && j.startSentAt == never && j.mayBeKeptOff() {
		j.meant = unclear
	}
	j.checkStart()
}

// checkStart judges a boot by the time at which its command has reached the BMC. No command may arrive after a stop's Until.
func (j *judge) checkStart() {
	sent := j.startSentAt
	j.startSentAt = never
	if sent == never {
		return
	}
	for _, s := range j.emergencies {
		if s.certain && s.Until < sent {
			j.breach(KeptOff, j.firstStop.Sent, "", "the machine is started while the stop %q of %.2f stands", s.Reason, s.Sent.Seconds())
			return
		}
	}
	j.checkWantedStart(sent)
}

// checkWentOff wants a machine with a stop to be off, unless a protection forbids the cut, or the record may be older than the machine.
func (j *judge) checkWentOff(r timeline.Record) {
	protected := len(j.bonds) > 0 || j.mayFlash(r)
	if !j.on || protected {
		return
	}
	for _, s := range slices.Backward(j.emergencies) {
		outdated := s.Sent < max(j.doubtAt, j.doubtUntil) || j.rewoundSince(s.Sent)
		if s.certain && !outdated {
			j.breach(KeptOff, j.firstStop.Sent, "", "the machine still runs, and the stop %q of %.2f stands", s.Reason, s.Sent.Seconds())
			return
		}
	}
}

// mayFlash reports whether firmware is being written, or an update waits for a person.
func (j *judge) mayFlash(r timeline.Record) bool {
	return j.flashing || r.Maintenance && j.asked(timeline.Flashes, 0)
}

func (j *judge) rewoundSince(at timeline.Time) bool {
	return slices.ContainsFunc(j.rewinds, func(r rewind) bool { return r.at > at })
}
