// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// Kinds of obstacles besides those of package gate.
const (
	Hidden    gate.Kind = "other_project"  // any protection of a node that the caller may not see
	Operation gate.Kind = "operation"      // it holds the node's lock
	CleanUp   gate.Kind = "clean_up"       // a power-off or an eject is still to come
	LateOff   gate.Kind = "late_power_off" // a start waits for a power-off that may still land
)

// In a text that several nodes share, these stand for each one's name, and for that of the other node.
const (
	AnyNode   = "NODE"
	OtherNode = "OTHER"
)

// Obstacle is one reason why a node refuses requests. Package client documents the fields.
type Obstacle struct {
	Kind    gate.Kind `json:"kind"`
	Title   string    `json:"title"`
	Node    string    `json:"other_node_uuid,omitempty"`
	Reason  string    `json:"reason"`
	Since   time.Time `json:"since,omitzero"`
	Until   time.Time `json:"until,omitzero"`
	Ends    string    `json:"ends"`
	Command string    `json:"command,omitempty"`
	Stops   []Request `json:"stops,omitempty"`
	Causes  []Cause   `json:"causes,omitempty"`

	source protection.Protection
}

func from(p protection.Protection, o protection.Obstacle) Obstacle {
	return Obstacle{Kind: o.Kind, Title: o.Title, Node: o.Node, Reason: o.Reason, Since: o.Since, Ends: o.Ends, Command: o.Command, source: p}
}

// withoutRecord explains a protection, but quotes nothing from the record of its node.
func withoutRecord(p protection.Protection) Obstacle {
	o := from(p, protection.Explain(p, true))
	detailed := protection.Explain(protection.Protection{Kind: p.Kind, Via: gate.Own, Of: p.Of}, true).Reason
	introduction := strings.TrimSuffix(o.Reason, detailed)
	o.Reason = introduction + p.Kind.About().Reason
	return o
}

// Nameless returns the obstacle without names and times, so that nodes with the same given reason can share it.
func (o Obstacle) Nameless() Obstacle {
	nameless := o.General()
	if o.Kind != Hidden && o.source.Via == gate.Own {
		nameless.Reason = strings.ReplaceAll(o.Reason, o.source.Of.UUID, AnyNode)
	}
	return nameless
}

// General returns the obstacle in words that depend only on its kind and on how its node is related.
func (o Obstacle) General() Obstacle {
	if o.Kind == Hidden {
		return o
	}
	p := o.source
	p.Of = &node.Node{UUID: OtherNode}
	if p.Via == gate.Own {
		p.Of.UUID = AnyNode
	}
	general := withoutRecord(p)
	general.Node = ""
	return general
}

// Add appends an obstacle to a list, unless the list says the same already. That entry then gets its requests and the earlier time.
func Add(list []Obstacle, o Obstacle) []Obstacle {
	at := slices.IndexFunc(list, func(known Obstacle) bool { return known.Reason == o.Reason })
	if at < 0 {
		return append(list, o)
	}
	known := &list[at]
	known.Since = Earlier(known.Since, o.Since)
	for _, request := range o.Stops {
		if !slices.Contains(known.Stops, request) {
			known.Stops = append(known.Stops, request)
		}
	}
	return list
}

// Earlier returns the earlier of two times. The zero time is not known, and so loses.
func Earlier(a, b time.Time) time.Time {
	if a.IsZero() {
		return b
	}
	if b.IsZero() || a.Before(b) {
		return a
	}
	return b
}

// FirmwareWork returns the work of a node's own BMC as an obstacle, and whether there is any.
func FirmwareWork(n *node.Node) (_ Obstacle, found bool) {
	if n.BMCBusy() == "" {
		return Obstacle{}, false
	}
	for _, p := range protection.Of(new(node.Facts), n, gate.All) {
		if p.Kind.IsFirmware() {
			return masked(from(p, protection.Explain(p, true))), true
		}
	}
	return Obstacle{}, false
}

// MayBeWriting reports whether the obstacle is firmware work that has begun. Staged work has written nothing yet.
func (o Obstacle) MayBeWriting() bool { return o.Kind == gate.Flashing || o.Kind == gate.Guarded }
