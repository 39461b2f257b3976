// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import "ferrite/node"

// Question says why a node's machine is to be identified; 0 = it is not.
type Question uint8

// The questions.
const (
	Learn   Question = iota + 1 // the record lacks something; that can wait
	Compare                     // the reading may be another machine's
	Review                      // the other machine of the record still answers, but the verdict on it may have changed
)

// IdentityPolled implements bmc.IdentitySink. It costs nothing while the identity is unchanged (P1).
func (e *entry) IdentityPolled(shown node.Identity) {
	e.reading.question, e.reading.foreign = compare(e.want.machine.Load(), shown)
}

// compare returns what is to be asked after a reading, and whether that must stay out of the record (I1, I3).
func compare(known *node.KnownMachine, shown node.Identity) (_ Question, foreign bool) {
	if known == nil {
		return Learn, false
	}
	if known.Restless {
		shown.GUID = node.GUID{}
	}
	switch other := known.Other; {
	case !known.Expected().Admits(shown) && (other == nil || other.Tolerated):
		return Compare, true
	case other != nil && stillAnswers(other.Identity, shown):
		return Review, !other.Tolerated
	case other != nil:
		return Compare, !other.Tolerated
	case known.Readdressed, known.Repaired, known.With(shown) != known.Identity:
		return Learn, false
	default:
		return 0, false
	}
}

// stillAnswers reports whether asking the BMC would only repeat an identity. A missing serial number may appear later.
func stillAnswers(other, shown node.Identity) bool {
	return other.Serial != "" && other.Shares(shown) && other.Admits(shown)
}

// identify passes a reading's question on. Learning follows only readings that match, because its commit would make a sample stale (P3).
func (e *entry) identify(r *result, matches bool) {
	wanted := r.question != 0 && (matches || r.question != Learn)
	if wanted && r.mode != modeSkip && e.s.cfg.Identify != nil {
		e.s.cfg.Identify(e.uuid, r.question)
	}
}
