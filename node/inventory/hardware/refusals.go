// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package hardware

import (
	"cmp"
	"slices"
	"strings"

	"ferrite/node"
)

// Refusal is the nodes that cannot be updated for one reason.
type Refusal struct {
	Reason string `json:"reason"`
	Count  int    `json:"count"`
	Nodes  string `json:"nodes"` // host ranges
}

// maxReasons bounds the reasons of one version. The nodes of further ones share otherReasons.
const (
	maxReasons   = 16
	otherReasons = "There are further reasons, which a dry run shows."
)

// notUpdated is the refusal of a job's request for an obstacle.
func notUpdated(why string) string { return "Not updated: " + why + "." }

// reason says why a job would refuse a node now; "" = it would not.
func (c *Census) reason(n *node.Node) string {
	reason, known := c.reasons[n]
	if known {
		return reason
	}
	if why := Obstacle(c.drivers, n); why != "" { // a plan begins with the same rule
		reason = notUpdated(why)
	} else if c.Planned != nil {
		reason = c.Planned(n)
	}
	c.reasons[n] = reason
	return reason
}

func (c *Census) refusals(nodes []*node.Node) (all []Refusal) {
	byReason := map[string][]*node.Node{}
	for _, n := range nodes {
		reason := c.reason(n)
		if reason == "" {
			continue
		}
		if byReason[reason] == nil && len(byReason) >= maxReasons {
			reason = otherReasons
		}
		byReason[reason] = append(byReason[reason], n)
	}
	for reason, refused := range byReason {
		all = append(all, Refusal{reason, len(refused), fold(refused)})
	}
	slices.SortFunc(all, func(a, b Refusal) int { return cmp.Or(b.Count-a.Count, strings.Compare(a.Reason, b.Reason)) })
	return all
}
