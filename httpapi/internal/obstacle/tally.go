// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ferrite/node"
	"ferrite/node/gate"
)

// Bounds of a list of causes. Every node may have one of its own.
const (
	maxCauses      = 50
	maxCauseReason = 500 // characters, by which a request can still name the reason
)

// SharedCause is a cause with the number of its nodes. Since is the earliest of their times.
type SharedCause struct {
	Cause
	Count int `json:"count"`
}

// SharedCauses are the causes of many nodes.
type SharedCauses struct {
	Causes  []SharedCause `json:"causes"`
	Omitted int           `json:"omitted,omitempty"`
}

// HoldsOf has the kinds of obstacles that have causes, and finds those.
var HoldsOf = map[gate.Kind]func(*node.Node) []node.Hold{
	gate.Maintenance: (*node.Node).Holds,
	gate.KeptOff:     (*node.Node).Stops,
}

// Tally gathers the causes of many nodes. Its zero value is ready.
type Tally struct {
	causes []SharedCause
	index  map[Cause]int // in causes, by the cause without its time
}

// Add counts some holds of a node, as a viewer sees them.
func (t *Tally) Add(v *Viewer, n *node.Node, holds []node.Hold) {
	if t.index == nil {
		t.index = map[Cause]int{}
	}

	var counted []int // two holds look alike to a caller who may not know their authors
	for _, c := range v.causes(n, holds) {
		since := c.Since
		c.Since, c.Reason = time.Time{}, sharedReason(c)
		at, known := t.index[c]
		if !known {
			at = len(t.causes)
			t.index[c], t.causes = at, append(t.causes, SharedCause{Cause: c})
		}

		shared := &t.causes[at]
		shared.Since = Earlier(shared.Since, since)
		if !slices.Contains(counted, at) {
			shared.Count++
			counted = append(counted, at)
		}
	}
}

// sharedReason leaves out the reasons that a conductor has given, because they would tell the nodes of one outage apart.
func sharedReason(c Cause) string {
	if c.Kind != node.HoldBatch && c.Kind != node.HoldOperator && c.Kind != node.HoldStop {
		return ""
	}
	return fmt.Sprintf("%.*s", maxCauseReason, c.Reason)
}

// List ends the tally. A user's own causes come first, and then those of the most nodes.
func (t *Tally) List(user string) SharedCauses {
	rank := func(c SharedCause) int {
		if c.Author == user {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(t.causes, func(a, b SharedCause) int { return cmp.Or(rank(a)-rank(b), b.Count-a.Count) })
	shown := min(len(t.causes), maxCauses)
	return SharedCauses{Causes: append([]SharedCause{}, t.causes[:shown]...), Omitted: len(t.causes) - shown}
}
