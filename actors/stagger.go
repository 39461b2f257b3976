// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import "ferrite/node"

// staggers reports whether a decision is dropped, because forced power-ons take turns (P10). A sample that comes back for its turn may
// be an interval old. That suffices for a power-on, which reads the machine first, but for no other decision.
func (a *nodeActor) staggers(m node.Msg, d node.Decision) bool {
	sample, ok := m.(node.SyncSample)
	if !ok {
		return false
	}
	if sample.Turn {
		return !forcesOn(d)
	}
	return forcesOn(d) && a.f.sweep.Stagger(a.n, sample)
}

func forcesOn(d node.Decision) bool {
	return d.Synced != nil && d.Synced.Forced && d.Synced.To == node.PowerOn
}
