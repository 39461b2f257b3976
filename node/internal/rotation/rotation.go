// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rotation

import (
	"time"

	"ferrite/node"
)

// The phases, which are stored.
const (
	Send  = "send"
	Prove = "prove"
	Wait  = "wait"
)

// The actions within a phase, which are stored.
const (
	Pause  = "pause"
	LogIn  = "login"
	Change = "change" // in Send only
)

const maxPauses = 20 // five minutes

// Answer is how an action has ended.
type Answer int

// The answers. The last two follow only a Change.
const (
	Accepted Answer = iota // also the end of a pause
	Demanded               // the BMC wants a new password, and some say that to any login
	Refused                // the login
	Silent                 // no answer, or a server's failure: another try may succeed
	Failed                 // another try would fail in the same way, as for a bad certificate
	No                     // the password was not changed
	Unknown                // it may have been
)

// Outcome is the end of an action.
type Outcome struct {
	Answer Answer
	Why    string // the BMC's reason for a No
	Now    time.Time
	Late   bool // the time for repeats after silence is over
}

// Verdict says whether and how the operation ends.
type Verdict int

// The verdicts.
const (
	GoOn        Verdict = iota
	Proven              // the password that was tried works
	Expired             // the BMC has that password, and demands another
	Declined            // the BMC has said no, and the stored password works
	Ignored             // the stored password works, five minutes after the change
	Neither             // after the change, the BMC has refused both passwords
	Wrong               // the BMC has refused the stored password, and there is no other to try
	Spent               // another login could lock the account
	Unreachable         // the BMC does not say which password it has
)

// State is the part of a node's record that this package reads and writes.
type State struct {
	node.PasswordChange
	Phase   string
	Refused *node.Refusal

	StoresNew bool // the wanted password is the stored one
	HasOther  bool // phase prove has a password that differs from the stored one
}

// Begin returns GoOn or Spent.
func (s *State) Begin(now time.Time) Verdict {
	s.Phase = Send
	if s.Refused.OfStored() && s.HasOther {
		s.Phase = Prove
	}
	return s.logIn(now)
}

// Resume follows a takeover.
func (s *State) Resume(now time.Time) {
	countedAhead := s.Refused != nil && s.Refused.OfOther && s.Refused.Until.After(now) // in a record of 0.9.0
	switch {
	case s.Action == LogIn && !countedAhead:
		s.Refused = s.Refused.Add(now, s.Phase == Prove)
	case s.Action == Change:
		s.Phase, s.Again = Prove, true
	}
	s.Action = Pause
}

// After takes the outcome of the present action.
func (s *State) After(o Outcome) Verdict {
	switch {
	case s.Action == Pause:
		return s.logIn(o.Now)
	case o.Answer == Refused:
		return s.refused(o.Now)
	case o.Answer == Silent, o.Answer == Failed:
		return s.unanswered(o)
	case s.Action == Change:
		return s.afterChange(o)
	case s.Phase == Prove:
		return s.afterProof(o)
	default:
		return s.storedWorks(o)
	}
}

func (s *State) unanswered(o Outcome) Verdict {
	atStake := s.Sent && s.No == ""
	if o.Late || o.Answer == Failed && !atStake {
		return Unreachable
	}
	return s.pauseFor(s.Phase)
}

func (s *State) afterProof(o Outcome) Verdict {
	switch {
	case o.Answer == Accepted:
		s.Refused = nil
		return Proven
	case s.Refused.OfStored(): // so this BMC does not make its demand to every password
		s.Refused = nil
		return Expired
	default:
		s.Phase = s.phaseOfStored()
		return s.logIn(o.Now)
	}
}

func (s *State) storedWorks(o Outcome) Verdict {
	s.Refused = nil
	switch {
	case s.StoresNew && o.Answer == Demanded:
		return Expired
	case s.StoresNew:
		return Proven
	case s.No != "":
		return Declined
	case s.Pauses >= maxPauses && s.Sent:
		return Ignored
	case s.Phase == Send, s.Again:
		s.Phase, s.Action, s.Sent = Send, Change, true
		return GoOn
	default:
		return s.pauseFor(Wait)
	}
}

func (s *State) refused(now time.Time) Verdict {
	ofNew := s.Phase == Prove
	refusedBoth := s.Refused != nil && s.Refused.OfOther != ofNew
	s.Refused = s.Refused.Add(now, ofNew)
	switch {
	case refusedBoth && s.Sent:
		return Neither
	case s.Refused.Spent(now):
		return Spent
	case !s.HasOther:
		return Wrong
	case !ofNew:
		return s.pauseFor(Prove)
	case !s.Sent:
		return s.pauseFor(Send)
	default:
		s.Phase = Wait
		return s.logIn(now)
	}
}

func (s *State) afterChange(o Outcome) Verdict {
	isRepeat := s.Again
	s.Again = o.Answer == Unknown
	switch {
	case o.Answer == No && !isRepeat: // a BMC may refuse the very password that it is about to apply
		s.Phase, s.No = Wait, o.Why
		return s.logIn(o.Now)
	case o.Answer != Unknown:
		s.Pauses = 0
	}
	return s.pauseFor(Prove)
}

func (s *State) phaseOfStored() string {
	if s.Sent {
		return Wait
	}
	return Send
}

func (s *State) pauseFor(phase string) Verdict {
	s.Phase, s.Action = phase, Pause
	s.Pauses++
	return GoOn
}

func (s *State) logIn(now time.Time) Verdict {
	if s.Refused.Spent(now) {
		return Spent
	}
	s.Action = LogIn
	return GoOn
}
