// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "slices"

// Reasons are the holds that a request names, or by which it has selected its node. It ends no other hold (G3).
type Reasons struct {
	Texts []string // parts of maintenance_reason, in their stored form; none = the request ends nothing
	Fault string   `json:",omitzero"` // if set, it counts instead of Texts

	Author string `json:",omitzero"` // if set, the holds of other people with those texts stay

	Restore bool `json:",omitzero"` // the request frees the node from the hold of a restore, if its machine is off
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

// ReasonNamed returns the part of maintenance_reason that has a text, if there is one.
func (n *Node) ReasonNamed(text string) *Reasons {
	return n.ReasonsWhere(func(reason string) bool { return sameReason(reason, text) })
}

// OwnFirst narrows a choice of one text to the hold of a user, if that user has one with it. only may be nil.
func (n *Node) OwnFirst(only *Reasons, user string) *Reasons {
	if only == nil || only.Author != "" || len(slices.Compact(slices.Clone(only.Texts))) != 1 {
		return only
	}
	if !slices.ContainsFunc(n.Holds(), func(h Hold) bool { return h.Author == user && sameReason(h.Reason, only.Texts[0]) }) {
		return only
	}
	own := *only
	own.Author = user
	return &own
}

// ReasonOfFault returns the hold that gives the node its fault, if it has one.
func (n *Node) ReasonOfFault() *Reasons {
	if len(n.Holds()) == 0 {
		return &Reasons{}
	}
	return &Reasons{Fault: n.Fault}
}

// HoldsAfter returns the holds that outlast a request to end the maintenance.
func (n *Node) HoldsAfter(m SetMaintenance) (kept []Hold) {
	if m.Only == nil {
		return nil
	}

	holds := n.Holds()
	shown := shownHolds(holds)
	for at, h := range holds {
		ofAuthor := m.Only.Author == "" || m.Only.Author == h.Author
		isSelected := ofAuthor && slices.Contains(shown, at) && slices.Contains(m.Only.Texts, storedReason(h.Reason))
		if m.Only.Fault != "" {
			isSelected = h.Fault == m.Only.Fault
		}
		isSelected = isSelected || m.Only.Restore && ofRestore(h)
		isChecked := h.Kind == HoldSuspect && m.EvenIfInUse
		if !isSelected && !isChecked {
			kept = append(kept, h)
		}
	}
	return kept
}
