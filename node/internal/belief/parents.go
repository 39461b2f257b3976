// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import "ferrite/node"

// A child that has its power from its parent goes off and comes on with it. Correcting the child would then start the
// parent again, or cut a part of a machine that somebody has just started (P8).

// followParent judges a difference that the power of an ancestor explains.
func (r *reading) followParent() (verdict Verdict, found bool) {
	for _, parent := range r.feeders() {
		knownOn := parent.PowerState == node.PowerOn && !parent.Maintenance // P9
		switch {
		case parent.TargetPowerState != "" || owesStart(r.env, parent): // a later reading decides
			return Verdict{Action: Note}, true
		case r.State == node.PowerOff && !knownOn:
			r.offWith(parent)
			return r.believe(ParentOff), true
		case r.State == node.PowerOn && r.startedWith(parent):
			return r.believe(ParentStarted), true
		}
	}
	return Verdict{}, false
}

func (r *reading) feeders() []*node.Node {
	if kin := r.env.Facts.Kin; kin != nil {
		return node.Feeders(kin, r.n)
	}
	return nil
}

// offWith notes that the child has lost its power with a parent. It counts as having stayed off only if the parent does (P11).
func (r *reading) offWith(parent *node.Node) {
	r.n.OffWithParent = true
	if parent.WantedPower == node.PowerOn {
		rememberRunning(r.n)
	}
}

// lose runs before the sync gives up on a machine. The BMC of a child may be silent for as long as its parent is off.
func (r *reading) lose() {
	for _, parent := range r.feeders() {
		if parent.MeantOff() {
			r.offWith(parent)
			return
		}
	}
	rememberRunning(r.n)
}

// startedWith reports whether the child went off with a parent, or has had no command since that parent's last one.
func (r *reading) startedWith(parent *node.Node) bool {
	return r.n.OffWithParent || parent.SwitchedAt().After(r.n.SwitchedAt())
}

// settleOffWithParent forgets that once the child runs, or gets a request of its own.
func settleOffWithParent(n *node.Node) {
	hasRequest := n.TargetPowerState != "" || n.InFlow()
	if hasRequest || n.PowerState == node.PowerOn {
		n.OffWithParent = false
	}
}
