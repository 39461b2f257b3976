// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strconv"
	"strings"

	"ferrite/internal/errcode"
	"ferrite/internal/text/prose"
)

// Each person's reason for an emergency stop is a hold of its own. Only RestorePower ends one (P15).

// Stops returns those holds, the one that was asked for last at the end. The caller must not change them.
func (n *Node) Stops() []Hold {
	if at := n.firstStop(); at < len(n.StoredHolds) {
		return n.StoredHolds[at:]
	}
	return nil
}

func (n *Node) firstStop() int {
	if at := indexOfHold(n.StoredHolds, HoldStop); at >= 0 {
		return at
	}
	return len(n.StoredHolds)
}

// AddStop keeps the machine off for one more reason. A repeated one only gets the new time.
func (n *Node) AddStop(h Hold) error {
	h.Kind, h.Reason = HoldStop, storedReason(h.Reason)
	others := slices.DeleteFunc(slices.Clone(n.Stops()), h.repeats)
	if len(others) >= maxReasons {
		return Refuse(KeepOff{}.MsgName(), n, Conflict, `The machine is kept off for %d reasons already, and takes no more. `+
			`End one with "ferrite node power restore NODE --reason TEXT". They are %s.`, len(others), quoted(StopReasons(n)))
	}
	n.setStops(append(others, h))
	return nil
}

// StopsAfter returns the stops that outlast a user's restore with a reason; "" = it names none. If that user has given the reason too,
// other people's stops with the same words stay.
func (n *Node) StopsAfter(reason, user string) []Hold {
	isOwn := func(h Hold) bool { return h.Author == user && h.EndedBy(reason) }
	if slices.ContainsFunc(n.Stops(), isOwn) {
		return slices.DeleteFunc(slices.Clone(n.Stops()), isOwn)
	}
	return slices.DeleteFunc(slices.Clone(n.Stops()), func(h Hold) bool { return h.EndedBy(reason) })
}

// HasStop reports whether such a restore ends any.
func (n *Node) HasStop(reason string) bool {
	return slices.ContainsFunc(n.Stops(), func(h Hold) bool { return h.EndedBy(reason) })
}

// EndedBy reports whether a restore with that reason can end the stop.
func (h Hold) EndedBy(reason string) bool { return reason == "" || sameReason(h.Reason, reason) }

// EndStops ends the others. The machine is no longer kept off when none is left.
func (n *Node) EndStops(reason, user string) { n.setStops(n.StopsAfter(reason, user)) }

func (n *Node) setStops(stops []Hold) {
	n.StoredHolds = slices.Concat(n.StoredHolds[:n.firstStop()], stops)
	switch {
	case len(stops) == 0:
		n.KeptOff = nil
	case n.KeptOff == nil:
		n.KeptOff = &KeptOff{Stage: OffDue}
	}
}

// StopReasons returns the different reasons for which some nodes are kept off. It stops counting above the number that one node may have.
func StopReasons(nodes ...*Node) (reasons []string) {
	for _, n := range nodes {
		for _, h := range n.Stops() {
			if len(reasons) <= maxReasons && !slices.Contains(reasons, h.Reason) {
				reasons = append(reasons, h.Reason)
			}
		}
	}
	return reasons
}

// StopReason returns the node's reasons as one text; "" = it is not kept off.
func (n *Node) StopReason() string { return strings.Join(StopReasons(n), "; ") }

// QuotedStops returns words like `the reason "heat"`.
func (n *Node) QuotedStops() string {
	reasons := StopReasons(n)
	if len(reasons) == 1 {
		return "the reason " + quoted(reasons)
	}
	return "the reasons " + quoted(reasons)
}

// StillKeptOff says why a restore has not been enough.
func (n *Node) StillKeptOff() string {
	return "The machine stays kept off by another stop, for " + n.QuotedStops() + `. "ferrite node show NODE" says whose that is.`
}

func quoted(texts []string) string {
	all := make([]string, len(texts))
	for i, text := range texts {
		all[i] = strconv.Quote(text)
	}
	return prose.And(all)
}

// RefusesRestore returns the refusal of a restore of some nodes that does not say which of their reasons it ends.
func RefusesRestore(reason string, nodes ...*Node) error {
	reasons := StopReasons(nodes...)
	if reason != "" || len(reasons) < 2 {
		return nil
	}
	return &Error{Op: RestorePower{}.MsgName(), Kind: Conflict, Code: errcode.SeveralReasons, Text: "Nothing was restored, because the stops have " +
		"different reasons: " + quoted(reasons) +
		`. Name the one that is over, with "ferrite node power restore NODES --reason TEXT", or with "reason" in the API.`}
}

// WithdrawnByStop reports whether the node is available, but kept off. Ironic's API has no word for that but maintenance, and without
// it a scheduler would go on choosing the node.
func (n *Node) WithdrawnByStop() bool { return n.KeptOff != nil && n.ProvisionState == Available }

// ShownMaintenance is the field maintenance as clients see it.
func (n *Node) ShownMaintenance() bool { return n.Maintenance || n.WithdrawnByStop() }

// ShownMaintenanceReason is the field maintenance_reason as clients see it.
func (n *Node) ShownMaintenanceReason() string {
	if n.WithdrawnByStop() && !n.Maintenance {
		return "emergency stop: " + n.StopReason()
	}
	return n.MaintenanceReason
}

// RefusesForStop returns the refusal of a request that would end that maintenance, or claim the node for an instance.
func (n *Node) RefusesForStop(m Msg) error {
	if !n.WithdrawnByStop() {
		return nil
	}
	only, ends := MaintenanceEnd(m)
	update, _ := m.(UpdateNode)
	claims := slices.Contains(update.Changed, "instance_uuid") && n.InstanceUUID == "" && update.Want.InstanceUUID != ""
	endsOthers := only != nil && n.Maintenance
	if !claims && (!ends || endsOthers) {
		return nil
	}
	return Refuse(m.MsgName(), n, Conflict, `Node %[1]s is kept off for %[2]s, and stays in maintenance until an operator runs `+
		`"ferrite node power restore %[1]s".`, n.UUID, n.QuotedStops()).WithCode(errcode.KeptOff)
}
