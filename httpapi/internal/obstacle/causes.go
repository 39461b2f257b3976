// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"time"

	"ferrite/httpapi/policy"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// getHistory is the rule of the timeline, which names the users who have changed a node.
var getHistory = policy.Must("node:history:get")

// Cause is one hold of a node. Package client documents the fields.
type Cause struct {
	Kind   node.HoldKind `json:"kind"`
	Title  string        `json:"title"`
	Author string        `json:"author,omitempty"`
	Reason string        `json:"reason"`
	Since  time.Time     `json:"since,omitzero"`
}

var causeTitles = map[node.HoldKind]string{
	node.HoldOperator: "set on request",
	node.HoldBatch:    "set on request",
	node.HoldPower:    "power failure",
	node.HoldStep:     "failed step",
	node.HoldGuard:    "unfinished work of the BMC",
	node.HoldSuspect:  "may be in use",
	node.HoldStop:     "emergency stop",
}

// causes returns some holds of a node, as far as the caller may know them (A2). Only a reason that was added cannot quote last_error.
func (v *Viewer) causes(n *node.Node, holds []node.Hold) (all []Cause) {
	for _, h := range holds {
		c := Cause{Kind: h.Kind, Title: causeTitles[h.Kind], Since: h.Since}
		added := h.Kind == node.HoldBatch || h.Kind == node.HoldStop
		if added && v.May(getHistory, n) {
			c.Author = h.Author
		}
		if added || v.May(getLastError, n) {
			c.Reason = redact.URLSecrets(h.Reason)
		}
		all = append(all, c)
	}
	return all
}
