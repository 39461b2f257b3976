// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "time"

// fence is the wait after a takeover, during which the former owner may still have a valid permit (S11). The record names the claim,
// and each conductor times the wait by its own clock.
type fence struct {
	claim uint64    // node.Node.Fenced, as it was last seen
	ends  time.Time // no permit from before that claim outlasts it
}

// observe begins the wait if a record names a new claim. valid is how long a permit lasts.
func (f *fence) observe(claim uint64, valid time.Duration) {
	if claim == f.claim {
		return
	}
	f.claim = claim
	if claim != 0 { // no earlier permit is younger than this moment
		f.ends = time.Now().Add(valid + valid/10)
	}
}

// left returns how long a command must still wait.
func (f *fence) left() time.Duration { return max(0, time.Until(f.ends)) }

// passed reports whether all permits from before a claim have ended.
func (f *fence) passed(claim uint64) bool { return claim == f.claim && f.left() == 0 }
