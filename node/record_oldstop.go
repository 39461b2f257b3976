// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
	"time"
)

// Below cluster version 9, a record has one slot for its stops, which is all that a member of 0.10.0 reads and keeps. Several stops share
// it, a line for each. Only the store uses this file, so the rules know one form.

// StopsToSlot gives a clone of a node that form. Each stop gets the time of the last one.
func (n *Node) StopsToSlot() {
	k, stops := n.KeptOff, n.Stops()
	if len(stops) == 0 {
		return
	}
	var reasons, authors []string
	for _, h := range stops {
		if len(stops) > 1 {
			h.Reason = strings.ReplaceAll(h.Reason, "\n", " ")
		}
		reasons, authors = append(reasons, h.Reason), append(authors, strings.ReplaceAll(h.Author, "\n", " "))
	}
	k.SlotReason, k.SlotBy, k.SlotAsked = strings.Join(reasons, "\n"), strings.Join(authors, "\n"), stops[len(stops)-1].Since
	k.SlotRan = n.WantedPower == PowerOn && !k.Interrupted
	if n.WantedPower == PowerOn { // 0.10.0 would report that the machine has stayed off
		n.WantedPower = ""
	}
	n.StoredHolds = slices.Concat(n.StoredHolds[:n.firstStop()])
}

// SlotToStops is its inverse, for a node that has just been decoded.
func (n *Node) SlotToStops() {
	k := n.KeptOff
	if k == nil || k.SlotReason == "" {
		return
	}
	authors := strings.Split(k.SlotBy, "\n")
	for i, reason := range strings.SplitN(k.SlotReason, "\n", len(authors)) {
		n.StoredHolds = append(n.StoredHolds, Hold{Kind: HoldStop, Reason: storedReason(reason), Author: authors[i], Since: k.SlotAsked})
	}
	if n.WantedPower == "" && (k.SlotRan || k.Interrupted) {
		n.WantedPower = PowerOn
	}
	k.SlotReason, k.SlotBy, k.SlotAsked, k.SlotRan = "", "", time.Time{}, false
}
