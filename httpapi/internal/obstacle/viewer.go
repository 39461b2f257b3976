// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"slices"
	"time"

	"ferrite/httpapi/policy"
	"ferrite/internal/text/redact"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

// maxOfRelatives bounds the obstacles of other nodes in one list. A BMC may have thousands of virtual machines.
const maxOfRelatives = 20

// The rules of the fields that a reason may quote.
var (
	getNode        = policy.Must("node:get")
	getLastError   = policy.Must("node:get:last_error")
	getInternal    = policy.Must("node:get:driver_internal_info")
	getReservation = policy.Must("node:get:reservation")
)

// Hardware knows the machines of nodes.
type Hardware interface {
	GateFacts(n *node.Node) node.Facts
	Plan(n *node.Node, m node.SetProvision) flowplan.Plan
}

// Viewer finds obstacles for one caller.
type Viewer struct {
	Hardware Hardware
	May      func(*policy.Rule, *node.Node) bool // whether the caller passes a rule for a node

	Tripped bool // the limit on teardowns has tripped

	// Zero = it is not known, or the caller may not know.
	TrippedAt, DoubtSince time.Time
}

// Stopping returns the protections that stop an operator's request with some acts, the most serious one first.
func (v *Viewer) Stopping(n *node.Node, acts gate.Acts) []protection.Protection {
	if acts == gate.Reads {
		return nil
	}
	facts := v.facts(n)
	_, stopping := gate.Check(n.UUID, acts, gate.Operator, protection.Of(&facts, n, acts))
	return stopping
}

func (v *Viewer) facts(n *node.Node) node.Facts {
	facts := v.Hardware.GateFacts(n)
	facts.TeardownsTripped = v.Tripped
	if facts.Kin != nil && !n.LoggedIn() {
		facts.Kin = visibleKin{facts.Kin, v}
	}
	return facts
}

// visibleKin is the kin of a node that has not logged in to its BMC. Anybody can write any address, and must not find out that way
// which addresses other projects use (A6).
type visibleKin struct {
	node.Kin
	v *Viewer
}

func (k visibleKin) SameMachine(n *node.Node) []*node.Node {
	return slices.DeleteFunc(k.Kin.SameMachine(n), k.v.isHidden)
}

func (k visibleKin) SameBMC(n *node.Node) []*node.Node {
	return slices.DeleteFunc(k.Kin.SameBMC(n), k.v.isHidden)
}

func (v *Viewer) isHidden(n *node.Node) bool { return !v.May(getNode, n) }

// Explain puts sorted protections into words.
func (v *Viewer) Explain(protections []protection.Protection) []Obstacle {
	list, _ := v.explainAll(protections, nil)
	return list
}

// explainAll also says which of some requests each obstacle stops, and how many protections of other nodes it has left out.
func (v *Viewer) explainAll(protections []protection.Protection, requests []work) (list []Obstacle, omitted int) {
	var hidden []Obstacle // they come last, because their rank would reveal their kind
	ofRelatives := 0
	for _, p := range protections {
		ofRelative := p.Via != gate.Own
		if ofRelative && v.isHidden(p.Of) {
			o := from(protection.Protection{}, protection.Explain(p, false))
			o.Kind, o.Stops = Hidden, stoppedBy(p, requests)
			hidden = Add(hidden, o)
			continue
		}
		if ofRelative {
			ofRelatives++
		}
		if ofRelative && ofRelatives > maxOfRelatives {
			omitted++
			continue
		}
		o := v.explain(p)
		o.Stops = stoppedBy(p, requests)
		list = Add(list, o)
	}
	return append(list, hidden...), omitted
}

// explain describes the protection of a node that the caller sees.
func (v *Viewer) explain(p protection.Protection) Obstacle {
	if !v.May(ruleOfDetails(p.Kind), p.Of) {
		return withoutRecord(p)
	}
	o := from(p, protection.Explain(p, true))
	switch p.Kind {
	case gate.Doubt:
		o.Since = v.DoubtSince
	case gate.TeardownLimit:
		o.Since = v.TrippedAt
	default: // the node's record has the time
	}
	return masked(o)
}

// ruleOfDetails returns the rule of the field that the reason of a protection quotes.
func ruleOfDetails(kind gate.Kind) *policy.Rule {
	switch {
	case kind.IsFirmware():
		return getInternal
	case kind.IsIdentity(), kind == gate.Quarantined, kind == gate.Maintenance: // a failure copies its error into the reason for maintenance
		return getLastError
	case kind == gate.SharedWithNode, kind == gate.Suspect: // that field has the note, and may have the evidence
		return getLastError
	default:
		return getNode
	}
}

// masked hides the secrets of the URLs that a reason quotes, as the node's fields do.
func masked(o Obstacle) Obstacle {
	o.Reason = redact.URLSecrets(o.Reason)
	return o
}
