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
	if why := Obstacle(c.drivers, n); why != "" { // a plan begins with the same rule
		return notUpdated(why)
	}
	if c.Planned == nil {
		return ""
	}
	return c.Planned(n)
}

// refusals divides nodes by their reasons. ranges are those of all the nodes.
func (c *Census) refusals(nodes nodeSet, ranges string) (all []Refusal) {
	byReason := map[string]nodeSet{}
	for _, n := range nodes {
		reason := c.members[n].reason
		if reason == "" {
			continue
		}
		if byReason[reason] == nil && len(byReason) >= maxReasons {
			reason = otherReasons
		}
		byReason[reason] = append(byReason[reason], n)
	}
	for reason, refused := range byReason {
		if len(refused) == len(nodes) {
			return []Refusal{{reason, len(nodes), ranges}}
		}
		all = append(all, Refusal{reason, len(refused), c.fold(refused)})
	}
	slices.SortFunc(all, func(a, b Refusal) int { return cmp.Or(b.Count-a.Count, strings.Compare(a.Reason, b.Reason)) })
	return all
}
