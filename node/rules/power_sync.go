// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// Package belief judges the readings of the power sync. This file carries its verdicts out.

// onSyncSample takes one reading (spec power.md section 5).
func (s *step) onSyncSample(m node.SyncSample) (node.Decision, error) {
	synced := s.env.Policy.Off(s.n, "power") == "" && node.SyncSkipped(s.n) == ""
	outdated := m.Rev != s.old.Rev // P3
	foreign := s.n.WrongMachine() && !m.Failed
	if !synced || outdated || foreign {
		return node.Decision{}, nil
	}

	if changed := s.takeReading(m); !changed {
		return node.Decision{}, nil
	}
	return s.commit()
}

// NeedsMatch reports whether a reading that agrees with the record would change it, and from when on; zero = at once.
// Until then, nobody has to deliver such a reading (P1). It tries one, so that no second list of conditions exists.
func NeedsMatch(policy *node.Policy, n *node.Node, shared string) (from time.Time, needed bool) {
	changesAt := func(now time.Time) bool {
		env := node.Env{Now: now, Policy: *policy, Facts: node.Facts{Now: now, Shared: shared}}
		s := &step{env: env, old: n, n: n.Clone()}
		s.n.SettleErrorNote()
		return s.takeReading(node.SyncSample{State: n.PowerState})
	}

	var beforeAllDeadlines time.Time
	if changesAt(beforeAllDeadlines) {
		return time.Time{}, true
	}

	from, needed = belief.FirstDeadline(n)
	errorEnds, kept := errorKeptUntil(n)
	endsFirst := kept && (!needed || errorEnds.Before(from))
	if endsFirst && changesAt(errorEnds) {
		return errorEnds, true
	}
	return from, needed
}

// takeReading reports whether the reading has left anything to commit.
func (s *step) takeReading(m node.SyncSample) (changed bool) {
	s.keepRefusal(m.Refused)
	if !m.Failed { // it answers within a session
		s.n.Refused = nil
	}

	if s.n.KeptOff != nil && (s.n.Maintenance || s.n.ProvisionState.Row().NoSync) {
		return s.watchKeptOff(m)
	}

	verdict := belief.Judge(&s.env, s.n, m)
	s.heed(verdict.Suspicion)

	switch verdict.Action {
	case belief.Ignore:
		return false
	case belief.Confirm:
		return verdict.Reason == belief.OldRecord || s.confirmPower()
	case belief.Note, belief.Count:
		return verdict.Reason == belief.NewAddress || s.keepPower()
	case belief.Follow:
		s.followMachine(verdict)
	case belief.Force:
		s.synced(node.Synced{From: m.State, To: s.n.PowerState, Forced: true, Why: "it is not as recorded"})
		s.openPower(s.n.PowerState, 0, true)
		s.n.Intent.SelfOff = verdict.Reason == belief.WentOffByItself
	case belief.GiveUp:
		s.retriesExceeded(m)
	}
	return true
}

// confirmPower ends what a difference or a failure has left in the record.
func (s *step) confirmPower() (changed bool) {
	if s.n.Paused == nil || s.n.PowerState == node.PowerOff {
		endWriteWait(s.n)
	}
	s.clearSyncError()
	return s.keepPower()
}

// keepPower ends a reading that corrects nothing, and so is committed only if it has changed something else (P2).
func (s *step) keepPower() (changed bool) {
	n, old := s.n, s.old
	s.share(s.env.Facts.Shared)

	sameErrors := n.LastError == old.LastError && n.Refused == old.Refused && hasWriteWait(n) == hasWriteWait(old)
	sameMachine := n.Resolved == old.Resolved && n.Shared == old.Shared
	return !sameErrors || !sameMachine || !belief.Same(n, old)
}

// followMachine reports that the record has taken the machine's state.
func (s *step) followMachine(verdict belief.Verdict) {
	if verdict.Reason == belief.StartedByOthers {
		s.acceptStart()
	}

	filled := verdict.Reason == belief.NothingRecorded
	if filled {
		s.noteOutcome(verdict.Asked)
	} else {
		s.synced(node.Synced{From: s.old.PowerState, To: s.n.PowerState, Why: s.whyBelieved(verdict.Reason)})
	}

	askedFor := verdict.Asked != ""
	fulfilled := askedFor && verdict.Asked == s.n.PowerState
	firstState := filled && !askedFor
	if fulfilled || firstState {
		s.clearSyncError()
	}

	s.share(s.env.Facts.Shared)
}

// countSelfOff follows a power action that has succeeded. A request to switch the machine on or off begins the count anew,
// but an emergency stop does not, which names a whole fleet (P14).
func (s *step) countSelfOff(m node.Done) {
	switch i := s.n.Intent; {
	case i.SelfOff && !m.Already:
		belief.SelfOffReversed(&s.env, s.n)
		s.history("monitoring", fmt.Sprintf("The machine had switched itself off, and is started again. That is number %d of the %d "+
			"within an hour after which it stays off.", len(s.n.SelfOffs()), node.SelfOffLimit), true)
	case !i.Sync && !i.Target.IsReboot() && s.n.KeptOff == nil:
		belief.ForgetSelfOffs(s.n)
	}
}

// retriesExceeded puts the node into maintenance with the fault "power failure" (spec power.md section 6).
func (s *step) retriesExceeded(m node.SyncSample) {
	text := exceededText(s.old, s.n.PowerState, m)
	if hasFailed(s.n) && s.n.HasOwnError() { // no reading would take the text back, and the cause of the failure would be lost
		s.history("monitoring", text, true)
	} else {
		s.failWith(s.gaveUpNote(), "monitoring", text)
	}
	s.n.AddHold(node.Hold{Kind: node.HoldPower, Reason: text, Fault: node.FaultPower})

	if s.n.PowerState != s.old.PowerState { // Ironic reports the loss of the state too
		s.noticeCorrection()
	}
}

// onRecoverySample ends a power failure: the BMC answers again (spec power.md section 7). last_error is left to the
// next reading that agrees.
func (s *step) onRecoverySample(m node.RecoverySample) (node.Decision, error) {
	usable := s.env.Policy.Off(s.n, "power") == "" && s.env.Facts.PowerInvalid == ""
	valid := m.Rev == s.old.Rev && m.State != node.PowerError
	awaited := node.Recovering(s.n) && !s.n.WrongMachine()
	if !usable || !valid || !awaited {
		return node.Decision{}, nil
	}
	if belief.MayBeStale(s.n, m) {
		return node.Decision{}, nil
	}

	s.n.EndHolds(node.HoldPower)
	s.n.Refused = nil

	verdict := belief.Recover(&s.env, s.n, m.State)
	s.heed(verdict.Suspicion)
	if verdict.Action == belief.Follow {
		s.noteOutcome(verdict.Asked)
		s.share(s.env.Facts.Shared)
	}
	return s.commit()
}
