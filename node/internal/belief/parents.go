// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import "ferrite/node"

// A child that has its power from its parent goes off and comes on with it. Correcting the child would then start the
// parent again, or cut a part of a machine that somebody has just started (P8).

// followParent judges a difference that the power of an ancestor explains.
func (r *reading) followParent() (verdict Verdict, found bool) {
	kin := r.env.Facts.Kin
	if kin == nil {
		return Verdict{}, false
	}

	for _, parent := range node.Feeders(kin, r.n) {
		switch {
		case parent.TargetPowerState != "" || owesStart(r.env, parent): // a later reading decides
			return Verdict{Action: Note}, true
		case r.State == node.PowerOff && parent.MeantOff():
			return r.offWith(parent), true
		case r.State == node.PowerOn && r.startedWith(parent):
			return r.believe(ParentStarted), true
		}
	}
	return Verdict{}, false
}

// offWith believes the child, and remembers it if nobody has asked for that (P11).
func (r *reading) offWith(parent *node.Node) Verdict {
	lostInOutage := r.AfterGap || parent.WantedPower == node.PowerOn
	if lostInOutage {
		rememberRunning(r.n)
	}
	return r.believe(ParentOff)
}

// startedWith reports whether the parent was started a short while ago, and the child has had no command since.
func (r *reading) startedWith(parent *node.Node) bool {
	started := parent.SwitchedAt()
	isRecent := r.env.Since(started) < r.env.Policy.SoftTimeout
	return parent.PowerState == node.PowerOn && isRecent && started.After(r.n.SwitchedAt())
}
