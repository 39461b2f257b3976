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

const (
	maxRefusals = 2 // as in package lockout
	window      = time.Hour
	maxPauses   = 20 // five minutes
)

// Answer is the outcome of an action.
type Answer int

// The answers. The last two follow only a Change.
const (
	Accepted   Answer = iota // also the end of a pause
	Refused                  // the login
	Unanswered               // the login, which the BMC may have counted
	Unsent                   // the login
	No                       // the password was not changed
	Unknown                  // it may have been
)

// Verdict says whether and how the operation ends.
type Verdict int

// The verdicts.
const (
	GoOn        Verdict = iota
	Proven              // the new password works
	Declined            // the BMC has said no, and the stored password works
	Ignored             // the stored password works, five minutes after the change
	Spent               // another login could lock the account
	Unreachable         // no login could be tried
)

// State is the part of a node's record that this package reads and writes.
type State struct {
	node.PasswordChange
	Phase   string
	Refused *node.Refusal
}

// Begin starts from a state that has only Refused and Again. It returns GoOn or Spent.
func (s *State) Begin(now time.Time, storesNew bool) Verdict {
	s.Phase = Send
	if s.Refused != nil || storesNew {
		s.Phase = Prove
	}
	return s.logIn(now)
}

// Resume repeats the phase after a takeover.
func (s *State) Resume() { s.Action, s.Again = Pause, s.Again || s.Sent }

// After takes the outcome of the present action. why is the BMC's reason for a No.
func (s *State) After(now time.Time, a Answer, why string) Verdict {
	switch s.Action {
	case Pause:
		return s.logIn(now)
	case Change:
		return s.afterChange(now, a, why)
	default:
		return s.afterLogin(now, a)
	}
}

func (s *State) afterLogin(now time.Time, a Answer) Verdict {
	switch a {
	case Accepted:
		s.Refused = nil
		return s.accepted(now)
	case Refused:
		return s.refused(now)
	case Unsent:
		s.Refused = s.Before
		if !s.Sent { // nothing is at stake
			return Unreachable
		}
		return s.repeat(now, Unreachable)
	default:
		return s.repeat(now, Unreachable)
	}
}

func (s *State) accepted(now time.Time) Verdict {
	switch {
	case s.Phase == Prove:
		return Proven
	case s.Phase == Send:
		s.Action, s.Sent = Change, true
		if s.Again {
			s.count(now)
		}
		return GoOn
	case s.No != "":
		return Declined
	default:
		return s.repeat(now, Ignored)
	}
}

func (s *State) refused(now time.Time) Verdict {
	switch {
	case s.Phase != Prove:
		return s.pauseFor(now, Prove)
	case !s.Sent:
		return s.pauseFor(now, Send)
	default:
		s.Phase = Wait
		return s.logIn(now)
	}
}

func (s *State) afterChange(now time.Time, a Answer, why string) Verdict {
	if !s.Again {
		s.count(now)
	}
	s.Again = true

	switch a {
	case Accepted, Unknown:
		s.Refused, s.Pauses = nil, 0
		return s.pauseFor(now, Prove)
	case No:
		s.Refused, s.Phase, s.No = nil, Wait, why
		return s.logIn(now)
	default:
		return s.afterLogin(now, a)
	}
}

// repeat begins the phase again, unless five minutes are over.
func (s *State) repeat(now time.Time, otherwise Verdict) Verdict {
	if s.Pauses >= maxPauses {
		return otherwise
	}
	return s.pauseFor(now, s.Phase)
}

func (s *State) pauseFor(now time.Time, phase string) Verdict {
	if s.recent(now) >= maxRefusals {
		return Spent
	}
	s.Phase, s.Action = phase, Pause
	s.Pauses++
	return GoOn
}

func (s *State) logIn(now time.Time) Verdict {
	if s.recent(now) >= maxRefusals {
		return Spent
	}
	s.Action = LogIn
	s.count(now)
	return GoOn
}

func (s *State) count(now time.Time) {
	s.Before = s.Refused
	s.Refused = &node.Refusal{At: now, Times: s.recent(now) + 1, Until: now.Add(window), ByChange: true}
}

// recent counts all refusals in a row as if they had happened with the last one.
func (s *State) recent(now time.Time) int {
	if s.Refused == nil || !now.Before(s.NextTry()) {
		return 0
	}
	return s.Refused.Times
}

// NextTry returns when a Spent count ends.
func (s *State) NextTry() time.Time { return s.Refused.At.Add(window) }
