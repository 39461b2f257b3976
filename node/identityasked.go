// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

// This file says when a BMC is asked for its machine, and which answer a request expects.

// Question says why a node's machine is to be identified; 0 = it is not.
type Question uint8

// The questions.
const (
	LearnMachine   Question = iota + 1 // the record lacks something; that can wait
	CompareMachine                     // the reading may be another machine's
	ReviewMachine                      // the other machine of the record still answers, but the verdict on it may have changed
)

// AfterReading returns what is to be asked after a reading, and whether that must stay out of the record (I1, I3). known may be nil.
func AfterReading(known *KnownMachine, shown Identity) (_ Question, foreign bool) {
	if !known.AskedBMC() {
		return LearnMachine, false
	}
	if known.Restless {
		shown.GUID = GUID{}
	}
	switch other := known.Other; {
	case !known.Expected().Admits(shown) && (other == nil || other.Tolerated):
		return CompareMachine, true
	case other != nil && stillAnswers(other.Identity, shown):
		return ReviewMachine, !other.Tolerated
	case other != nil:
		return CompareMachine, !other.Tolerated
	case known.Readdressed, known.Repaired, known.With(shown) != known.Identity:
		return LearnMachine, false
	default:
		return 0, false
	}
}

// AwaitsIdentity reports whether a node's BMC is to be asked for its machine, even while the power sync does not read it.
func (n *Node) AwaitsIdentity() bool {
	switch {
	case n.Intent != nil, n.Refused != nil: // one more refused login could lock the account
		return false
	case n.WrongMachine(): // nothing else would notice that its own machine is back (I3)
		return true
	case n.AwaitsAdoption(): // it may stay unverified for years, and its machine would pass for a new board at another address (I5)
		return !n.Machine.AskedBMC() || n.Machine.Readdressed && n.Machine.Other == nil
	default:
		return false
	}
}

// stillAnswers reports whether asking the BMC would only repeat an identity. A missing serial number may appear later.
func stillAnswers(other, shown Identity) bool {
	return other.Serial != "" && other.Shares(shown) && other.Admits(shown)
}

// ExpectedMachine returns the machine that the requests of some work are meant for (I2). The work keeps the record n that it began with,
// so the present one counts; that is nil if the node is gone.
func (n *Node) ExpectedMachine(now *Node) Identity {
	known := n.Machine
	if now != nil && now.Rev > n.Rev && now.Machine.AskedBMC() {
		known = now.Machine
	}
	if known == nil {
		return Identity{}
	}
	// The gate has passed this work before anybody knew of the other machine, so the tolerance for a new address is not for it (I4).
	unaware := n.OtherMachine() == nil
	bySync := n.Intent != nil && n.Intent.Sync
	byFlow := n.FlowUnderWay() != nil
	if unaware && (byFlow || bySync) {
		return known.Identity
	}
	return known.Expected()
}
