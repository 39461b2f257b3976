// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"time"

	"ferrite/node"
)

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

// endEarly watches the machine of an effect that waits for the fence, and returns the outcome if nothing is left to do. It only reads.
// The record keeps its fence, so the next command still waits.
func (f *Fleet) endEarly(n *node.Node, e node.Effect, holdEnds time.Time) (done node.Done, ended bool) {
	if !e.EndsEarly {
		return done, false
	}
	defer f.catch(new(error), "a read failed in our own code", "node", n.UUID)

	relatives, _ := f.Family.SwitchFirst(n, e) // they are a part of the operation
	if len(relatives) > 0 || !f.operate(n, e).Reaches(e.Want, holdEnds) {
		return done, false
	}

	done, cleared := f.clearance(n, e) // the reading may be of another node's machine
	if !cleared || f.ctx.Err() != nil {
		return done, false
	}
	done.Already = true
	done.State = e.Want
	done.Address = f.locate(n)
	return done, true
}
