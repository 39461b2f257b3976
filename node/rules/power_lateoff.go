// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
	"ferrite/node/protection"
)

// keepLateOff runs in every commit of an existing node. It remembers a power-off whose phase has ended before the machine was seen off,
// so that no firmware is written while the machine may still go down (H3). A takeover and a release end a phase too.
func (s *step) keepLateOff() {
	n, was := s.n, s.old.Intent
	done, answered := s.msg.(node.Done)
	phaseEnds := switchesOff(was) && !samePhase(was, n.Intent)
	mayBeSent := !answered || done.Taken || done.Unknown
	succeeded := answered && !done.NotBegun && cmp.Or(done.Err, done.ReadErr) == ""
	wentOff := n.PowerState == node.PowerOff && s.old.PowerState != node.PowerOff
	switch {
	case wentOff, phaseEnds && (succeeded || done.State == node.PowerOff):
		belief.WentOff(n)
	case phaseEnds && mayBeSent:
		belief.MayStillGoOff(&s.env, n)
	}
}

// clockSlack is how far the clocks of two conductors may differ before cutByRelative mistakes the power-on of a parent, which comes just
// before that of its child, for a later command. No installer begins that soon after a power-on.
const clockSlack = 10 * time.Second

// cutByRelative reports whether another node may have taken the power from a machine since its own node has started it.
func cutByRelative(f *node.Facts, n *node.Node) bool {
	if f.Kin == nil {
		return false
	}
	started := n.SwitchedAt().Add(clockSlack)
	return slices.ContainsFunc(protection.Switchers(f.Kin, n), func(other *node.Node) bool {
		return other.Intent.CutsPower() || f.MayGoOff(other) || other.SwitchedAt().After(started)
	})
}

// switchesOff reports whether the current phase of an operation is a power-off. The operation may be nil.
func switchesOff(i *node.Intent) bool {
	switch {
	case i == nil:
		return false
	case i.IsPowerAction():
		return i.Phase == phaseOff || i.Phase == phaseSoftOff
	default:
		return i.Switches() == node.PowerOff
	}
}
