// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"ferrite/node"
	"ferrite/node/internal/belief"
)

// commit ends a step that writes the node. A rule changes only what its message is about, and these stages add what follows from
// that. Each stage reads what those before it have settled, so a new adjustment goes into the first stage that has all it reads.
func (s *step) commit() (node.Decision, error) {
	if s.old != nil && s.n.KeptOff != nil && s.pursueOff() { // P15: the decision changes, and comes here again
		return s.interruptFlow()
	}
	if s.withholds() { // L6: likewise
		return s.withhold()
	}

	if s.old != nil {
		s.settleOperation()
	}
	s.n.SettleHolds() // the guard and the caution may have added one; the maintenance is final from here on
	s.settleUse()
	if s.old != nil {
		s.keepFormerNetwork()
		s.settleMachine()
		s.announcePower()
	}
	s.settleReports()
	s.stamp()

	s.d.Node = s.n
	for i := range s.d.Notices {
		if s.d.Notices[i].Node == nil {
			s.d.Notices[i].Node = s.n
		}
	}
	return s.d, nil
}

// settleOperation records what a phase that has ended leaves behind: in the record, at the BMC, and in Neutron or Cinder.
func (s *step) settleOperation() {
	if state := s.n.ProvisionState.Row(); !state.Wait && !state.Hold {
		s.n.Paused = nil // the paused operation has resumed or was abandoned
	}
	dropDisabledPortError(s.n, s.old) // before the guard adds to last_error
	s.keepGuard()
	s.remark(keepCleanUp(&s.env, s.old, s.n, s.msg, s.d.Effects))
	s.keepBootServers()
	s.keepLateOff()
	s.keepCopies()
	s.settlePasswordChange()
	s.sayKeptPassword()
	s.keepCaution()
}

// settleUse decides whether the machine is in use (G2).
func (s *step) settleUse() {
	s.remark(keepMark(s.n, s.old, s.msg, s.env.Meta.By))
	keepUse(s.n, s.old)
}

// settleMachine updates what is assumed of the machine, which depends on its maintenance and its use.
func (s *step) settleMachine() {
	s.reviewStandby()
	s.lookAgain()
	s.withholdCDInMaintenance()
	s.keepDisks()
	s.keepErasure()
	s.noteUnprotected()
	belief.Settle(&s.env.Facts, s.old, s.n)
	s.keepWriteWait()
	s.d.UnaskedCut = s.bmcWork().CutsUnasked(s.msg, s.d.Synced)
}

// settleReports updates what clients read. It changes no protection.
func (s *step) settleReports() {
	keepMarkTimes(s.n, s.old, s.env.Now)
	s.endLease()
	s.noteSkippedWork()

	s.resumeReadings()           // may empty last_error,
	s.keepStopShown()            // which this fills,
	noteCause(s.n, s.old, s.msg) // and this classifies
	s.keepErrorTime()
}

// stamp gives the finished record its owner and its version.
func (s *step) stamp() {
	s.own()
	s.fence() // with the new owner's epoch

	switch {
	case s.old == nil:
		s.n.Outer++
	case outerChanged(s.old, s.n): // P7
		s.n.Outer++
		s.n.UpdatedAt = s.env.Now
		if s.n.Name != s.old.Name {
			s.n.RenamedAt = uint32(s.env.Now.Unix() + 1)
		}
	}
}

// lookAgain looks for the event that a paused operation awaits. It may have arrived during another operation, or in maintenance.
func (s *step) lookAgain() {
	stillPaused := s.n.Paused != nil && s.n.Intent == nil && s.old.Paused != nil
	if !stillPaused {
		return
	}

	leavesMaintenance := s.old.PausedByMaintenance() && !s.n.PausedByMaintenance()
	if s.old.Intent != nil || leavesMaintenance {
		s.look(s.n.Paused)
	}
}

// remark adds a line to the history, unless it is empty.
func (s *step) remark(text string) {
	if text != "" {
		s.history("conductor", text, false)
	}
}

// own makes this conductor the owner if it is not: an idle node's first write claims it (S4).
func (s *step) own() {
	if !s.mine(s.n.Owner) {
		s.n.Owner = node.Owner{Name: s.env.Self.Name, Incarnation: s.env.Self.Incarnation, Epoch: s.n.Owner.Epoch + 1}
	}
	if s.n.Intent != nil {
		s.n.Intent.Owner = s.n.Owner
	}
}

// fence marks a node whose operation another owner held. That owner may only be suspended, and its permits stay valid for a while. The
// mark is stored because this conductor may die before they expire, and no conductor may send a command until then (S11).
func (s *step) fence() {
	wasOpen := s.old != nil && s.old.Intent != nil
	switch {
	case wasOpen && !operations[s.old.Intent.Verb].readOnly && !s.mine(s.old.Intent.Owner):
		s.n.Fenced = s.n.Owner.Epoch
	case s.env.Quiet:
		s.n.Fenced = 0
	}
}
