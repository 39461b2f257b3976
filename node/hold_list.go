// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"ferrite/internal/text/redact"
)

// A node has one list of holds (G3). It is kept off while it has a stop, and in maintenance while it has any other hold. Only this file
// writes Maintenance, MaintenanceReason, Fault and Suspect, which follow from those.

// HoldKind says who or what holds a node. The words are stored.
type HoldKind string

// The kinds of holds. A node has at most one of each, except of HoldBatch and HoldStop, and beside that of a restore.
const (
	HoldOperator HoldKind = "operator"      // Ironic's request for this node alone
	HoldBatch    HoldKind = "batch"         // Ferrite's command, or a job
	HoldPower    HoldKind = "power_failure" // the power sync has given up
	HoldStep     HoldKind = "failed_step"   // a step has left the machine in an unknown state
	HoldGuard    HoldKind = "guard"         // S17: the BMC has unfinished work
	HoldSuspect  HoldKind = "may_be_in_use" // L6: the machine may be in use against its record
	HoldStop     HoldKind = "stop"          // P15: an emergency stop; these come last in the list
)

// Bounds of what a record keeps beside maintenance_reason.
const (
	maxReasons    = 16  // that people have given, for maintenance and again for stops
	maxHoldReason = 500 // characters
)

// Hold is one cause of a maintenance, or of an emergency stop.
type Hold struct {
	Kind    HoldKind
	Reason  string    `json:",omitzero"`
	Fault   string    `json:",omitzero"` // the node's fault while this is its first hold
	Author  string    `json:",omitzero"` // the user who has set it, or restoreAuthor; "" = not known
	Project string    `json:",omitzero"` // Meta.Project of that user; from cluster version 9 on
	Since   time.Time `json:",omitzero"` // of a stop: when it was last asked for
}

// Holds returns a copy of the holds of the node's maintenance, the oldest one first, and that of a restore last.
func (n *Node) Holds() []Hold {
	if !n.Maintenance {
		return nil
	}

	stored := n.StoredHolds[:n.firstStop()]
	fits := len(stored) > 0 && stored[0].Fault == n.Fault
	if !fits || n.Suspect != (indexOfHold(stored, HoldSuspect) >= 0) {
		return n.oldHolds()
	}

	holds := slices.Clone(stored)
	if shown := shownHolds(holds); len(shown) == 1 {
		holds[shown[0]].Reason = n.MaintenanceReason
	}
	return holds
}

// HasHold reports whether the node has a hold of a kind.
func (n *Node) HasHold(kind HoldKind) bool { return indexOfHold(n.Holds(), kind) >= 0 }

// HeldOnlyBy reports whether a hold of a kind is the node's only one.
func (n *Node) HeldOnlyBy(kind HoldKind) bool {
	holds := n.Holds()
	return len(holds) == 1 && holds[0].Kind == kind
}

// HoldReason returns the reason of the node's first hold of a kind; "" = there is none.
func (n *Node) HoldReason(kind HoldKind) string {
	holds := n.Holds()
	if at := indexOfHold(holds, kind); at >= 0 {
		return holds[at].Reason
	}
	return ""
}

// LatestOwnReason returns the last reason in maintenance_reason if one user's batches have given all; otherwise "".
func (n *Node) LatestOwnReason() string {
	holds := n.Holds()
	var latest Hold
	for _, at := range shownHolds(holds) {
		byAnother := latest.Author != "" && holds[at].Author != latest.Author
		if holds[at].Author == "" || byAnother {
			return ""
		}
		latest = holds[at]
	}
	return latest.Reason
}

// AddHold puts the node into maintenance. An operator's hold replaces those that people have set, as Ironic's request replaces the
// reason. That of a batch replaces none. A hold that a conductor sets keeps its first reason.
func (n *Node) AddHold(h Hold) {
	holds := n.Holds()
	switch {
	case h.Kind == HoldOperator:
		n.setHolds(withOperator(holds, h))
	case h.Kind == HoldBatch:
		n.setHolds(withBatch(holds, h))
	case h.Kind == HoldSuspect && n.HeldOnlyBy(HoldGuard): // the guard's reason promises that the maintenance ends by itself
		n.setHolds([]Hold{h, holds[0]})
	case !slices.ContainsFunc(holds, func(other Hold) bool { return other.Kind == h.Kind && ofRestore(other) == ofRestore(h) }):
		n.setHolds(append(holds, h))
	}
}

// EndHolds ends the holds of some kinds. The maintenance ends with the last one.
func (n *Node) EndHolds(kinds ...HoldKind) {
	ends := func(h Hold) bool { return slices.Contains(kinds, h.Kind) }
	if holds := n.Holds(); slices.ContainsFunc(holds, ends) {
		n.setHolds(slices.DeleteFunc(holds, ends))
	}
}

// KeepOnlyHolds ends all holds but those that HoldsAfter has returned.
func (n *Node) KeepOnlyHolds(kept []Hold) { n.setHolds(kept) }

// SettleHolds gives holds to a record that has only Ironic's fields: an old one, a new one, or one whose flag a PATCH has set.
func (n *Node) SettleHolds() {
	if n.Maintenance {
		n.StoredHolds = slices.Concat(storedHolds(n.Holds()), n.Stops())
		return
	}
	n.StoredHolds = n.Stops()
	n.Suspect = false
}

func (n *Node) setHolds(holds []Hold) {
	if at := slices.IndexFunc(holds, ofRestore); at >= 0 { // any other hold says more, and a power failure needs its fault
		holds = slices.Concat(holds[:at], holds[at+1:], holds[at:at+1])
	}

	n.Maintenance = len(holds) > 0
	n.MaintenanceReason = shownReason(holds)
	n.Suspect = indexOfHold(holds, HoldSuspect) >= 0
	n.Fault = ""
	if n.Maintenance {
		n.Fault = holds[0].Fault
	}
	n.StoredHolds = slices.Concat(storedHolds(holds), n.Stops())
}

func byPerson(h Hold) bool { return h.Kind == HoldOperator || h.Kind == HoldBatch }

func withOperator(holds []Hold, h Hold) []Hold {
	at := slices.IndexFunc(holds, byPerson)
	if at < 0 {
		return append(holds, h)
	}
	return slices.Insert(slices.DeleteFunc(holds, byPerson), at, h)
}

// repeats reports whether one person has given the same reason twice. Those of two people are two causes.
func (h Hold) repeats(other Hold) bool {
	samePerson := h.Author == other.Author && h.Project == other.Project
	return h.Kind == other.Kind && samePerson && sameReason(h.Reason, other.Reason)
}

// withBatch adds nothing for a repeated request.
func withBatch(holds []Hold, h Hold) []Hold {
	at := slices.IndexFunc(holds, h.repeats)
	switch {
	case at < 0:
		return append(holds, h)
	case h.Author != "":
		return asLatest(holds, at)
	default:
		return holds
	}
}

// asLatest moves a hold behind the others of its author. All other holds keep their places.
func asLatest(holds []Hold, at int) []Hold {
	for later := at + 1; later < len(holds); later++ {
		if holds[later].Author == holds[at].Author {
			holds[at], holds[later] = holds[later], holds[at]
			at = later
		}
	}
	return holds
}

// shownHolds returns the indexes of the holds in maintenance_reason: the operator's or else the first, and those of batches.
func shownHolds(holds []Hold) (shown []int) {
	leading := max(indexOfHold(holds, HoldOperator), 0)
	for at, h := range holds {
		if at == leading || h.Kind == HoldBatch {
			shown = append(shown, at)
		}
	}
	return shown
}

func shownReason(holds []Hold) string {
	var reasons []string
	for _, at := range shownHolds(holds) {
		if reason := holds[at].Reason; reason != "" && !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	return strings.Join(reasons, "; ")
}

// storedHolds changes holds into their stored form. A reason that is the whole of maintenance_reason is stored only there.
func storedHolds(holds []Hold) []Hold {
	if shown := shownHolds(holds); len(shown) == 1 {
		holds[shown[0]].Reason = ""
	}
	for at := range holds {
		holds[at].Reason = storedReason(holds[at].Reason)
	}
	return holds
}

// storedReason masks secrets, because the store seals only those in the node's own text fields.
func storedReason(reason string) string {
	return fmt.Sprintf("%.*s", maxHoldReason, redact.URLSecrets(reason))
}

func sameReason(a, b string) bool { return storedReason(a) == storedReason(b) }

func indexOfHold(holds []Hold, kind HoldKind) int {
	return slices.IndexFunc(holds, func(h Hold) bool { return h.Kind == kind })
}
