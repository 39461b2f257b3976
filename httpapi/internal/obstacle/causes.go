// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"ferrite/httpapi/policy"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// getHistory is the rule of the timeline, which names the users who have changed a node.
var getHistory = policy.Must("node:history:get")

// Cause is one hold of a node's maintenance. Package client documents the fields.
type Cause struct {
	Kind   node.HoldKind `json:"kind"`
	Title  string        `json:"title"`
	Author string        `json:"author,omitempty"`
	Reason string        `json:"reason"`
}

var causeTitles = map[node.HoldKind]string{
	node.HoldOperator: "set on request",
	node.HoldBatch:    "set on request",
	node.HoldPower:    "power failure",
	node.HoldStep:     "failed step",
	node.HoldGuard:    "unfinished work of the BMC",
	node.HoldSuspect:  "may be in use",
}

// causes returns the holds of a node, as far as the caller may know them (A2). Only a reason that was added cannot quote last_error.
func (v *Viewer) causes(n *node.Node) (all []Cause) {
	for _, h := range n.Holds() {
		c := Cause{Kind: h.Kind, Title: causeTitles[h.Kind]}
		if h.Kind == node.HoldBatch && v.May(getHistory, n) {
			c.Author = h.Author
		}
		if h.Kind == node.HoldBatch || v.May(getLastError, n) {
			c.Reason = redact.URLSecrets(h.Reason)
		}
		all = append(all, c)
	}
	return all
}
