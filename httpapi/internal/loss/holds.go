// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/internal/text/redact"
	"ferrite/node"
)

// The notices about holds.
const (
	noticeOtherHold  NoticeKind = "other_hold"
	noticeMayBeInUse NoticeKind = "may_be_in_use"
)

// Maintenance is a request that sets or ends the maintenance of many nodes (G3).
type Maintenance struct {
	Request node.SetMaintenance
	Routine node.Hold // the hold that the request is taken to mean; zero = none
}

// RoutineHold returns the hold of a batch that several nodes all have; zero = there is none, or more than one.
func RoutineHold(nodes []*node.Node) (routine node.Hold) {
	counts := map[node.Hold]int{}
	for _, n := range nodes {
		ofNode := map[node.Hold]int{}
		for _, h := range n.Holds() {
			ofNode[asShown(h)]++
		}
		for h, count := range ofNode {
			if count == 1 { // otherwise one of them is somebody else's
				counts[h]++
			}
		}
	}

	maps.DeleteFunc(counts, func(h node.Hold, count int) bool { return h.Kind != node.HoldBatch || count < max(2, len(nodes)) })
	if common := slices.Collect(maps.Keys(counts)); len(common) == 1 {
		return common[0]
	}
	return node.Hold{}
}

// CheckReason refuses to end a reason that none of the nodes has, which may be a typo. If none is in maintenance, the request has
// its result already, as after a repeat.
func CheckReason(reason string, nodes []*node.Node) error {
	isHeld := func(n *node.Node) bool { return n.Maintenance }
	hasIt := func(n *node.Node) bool { return len(n.ReasonNamed(reason).Texts) > 0 }
	if reason == "" || !slices.ContainsFunc(nodes, isHeld) || slices.ContainsFunc(nodes, hasIt) {
		return nil
	}
	return &node.Error{Kind: node.Conflict, Code: errcode.UnknownReason, Text: fmt.Sprintf(
		`The maintenance does not have the reason %q, so nothing was changed. Give the exact text of one reason: "ferrite node show" lists them.`,
		clip(redact.URLSecrets(reason), textBytes/2))}
}

// Shown says what a caller may know of a node's holds.
type Shown struct{ Reasons, Authors bool }

// Notices names the other holds of a node. A person is asked before the end of one that would not come back by itself.
func (m Maintenance) Notices(n *node.Node, caller node.Meta, shown Shown) (all []Notice) {
	refused := n.RefusesInBatch(m.Request) != nil
	kept := n.HoldsLeftBy(caller, m.Request)
	for _, h := range n.Holds() {
		stays := slices.Contains(kept, h)
		if !stays && m.means(asShown(h)) {
			continue
		}

		notice := Notice{Kind: noticeOtherHold}
		if h.Kind == node.HoldSuspect {
			notice.Kind = noticeMayBeInUse
		}
		cause := causeOfHold(h, n, shown)
		switch {
		case m.Request.On, h.Kind == node.HoldGuard: // the rules decide whether the guard lets the maintenance end
			notice.Text = "The node is in maintenance, because " + cause + "."
		case refused, stays:
			notice.Text = "The node stays in maintenance, because " + cause + "."
		default:
			notice.Text = "The node is in maintenance, because " + cause + ". This request would end that."
			notice.Asks = h.Kind != node.HoldPower
		}
		all = append(all, notice)
	}
	return all
}

// means reports whether a hold that the request sets or ends is the one that its user has in mind.
func (m Maintenance) means(h node.Hold) bool {
	if m.Request.Only != nil {
		isNamed := m.Request.Reason != "" || m.Request.Only.Fault != "" // a pattern can fit more than its user knows
		meantByName := isNamed && h.Kind != node.HoldSuspect
		return h.Kind == node.HoldBatch || meantByName || m.Request.Only.Restore
	}
	return h == asShown(m.Routine)
}

// asShown reduces a hold to what a plan shows and compares.
func asShown(h node.Hold) node.Hold {
	h.Author, h.Project = "", ""
	h.Reason = redact.URLSecrets(h.Reason)
	return h
}

// causeOfHold completes "because ...". It quotes no error, so that the nodes of one outage share a sentence.
func causeOfHold(h node.Hold, n *node.Node, shown Shown) string {
	var quote string
	if shown.Reasons && h.Reason != "" {
		quote = fmt.Sprintf(": %q", clip(strings.ReplaceAll(asShown(h).Reason, n.UUID, "NODE"), textBytes/2))
	}

	switch h.Kind {
	case node.HoldPower:
		return "its power sync has failed"
	case node.HoldStep:
		return "a step has failed (" + cmp.Or(h.Fault, "no root disk") + ")"
	case node.HoldGuard:
		return "its BMC has unfinished work"
	case node.HoldSuspect:
		return "its machine may be in use" + quote
	default:
		if shown.Authors && h.Author != "" {
			return h.Author + " has set it" + quote
		}
		return "somebody has set it" + quote
	}
}
