// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"slices"
	"time"

	"ferrite/node"
)

// StartWaitsTill returns until when, at the latest, a node's operation waits with its start for a power-off that may still land (S27).
func StartWaitsTill(f *node.Facts, n *node.Node) (till time.Time, waits bool) {
	if !isStarting(n.Intent) {
		return time.Time{}, false
	}

	switchers := []*node.Node{n}
	if f.Kin != nil {
		switchers = append(switchers, Switchers(f.Kin, n)...)
	}
	for _, other := range switchers {
		if c := other.Copies; c != nil {
			till = slices.MaxFunc([]time.Time{till, c.OffTill, c.PressTill}, time.Time.Compare)
		}
	}
	return till, till.After(f.Now)
}

func isStarting(i *node.Intent) bool {
	switch {
	case i == nil:
		return false
	case i.IsPowerAction():
		return i.Phase == node.PhaseOn || i.Phase == node.PhaseReset
	default:
		return i.Switches() == node.PowerOn
	}
}
