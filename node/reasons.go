// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// Reasons are those parts of maintenance_reason by which a request has selected its node. It ends no other hold (G3).
type Reasons struct {
	Texts []string // in their stored form; none = the request ends nothing
}

// ReasonsWhere returns the parts of maintenance_reason that fit.
func (n *Node) ReasonsWhere(fits func(reason string) bool) *Reasons {
	fitting := &Reasons{}
	holds := n.Holds()
	for _, at := range shownHolds(holds) {
		if reason := holds[at].Reason; fits(reason) {
			fitting.Texts = append(fitting.Texts, storedReason(reason))
		}
	}
	return fitting
}

// HoldsAfter returns the holds that outlast a request to end the maintenance.
func (n *Node) HoldsAfter(m SetMaintenance) (kept []Hold) {
	if m.Only == nil {
		return nil
	}

	holds := n.Holds()
	shown := shownHolds(holds)
	for at, h := range holds {
		isSelected := slices.Contains(shown, at) && slices.Contains(m.Only.Texts, storedReason(h.Reason))
		isChecked := h.Kind == HoldSuspect && m.EvenIfInUse
		if !isSelected && !isChecked {
			kept = append(kept, h)
		}
	}
	return kept
}
