// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"

	"ferrite/node"
	"ferrite/node/internal/stake"
)

// This file has the one acceptance, which covers what the BMC and the agent show (I5).

// acceptByPatch takes AcceptKey out of driver_info, and does what it asks. Its value is true, or names the machine.
func (s *step) acceptByPatch(op string) error {
	n, d := s.n, s.env.Facts.Drivers
	value, given := n.DriverInfo[node.AcceptKey]
	if !given || reflect.DeepEqual(n.DriverInfo, s.old.DriverInfo) {
		return nil
	}
	n.DriverInfo = node.Without(n.DriverInfo, node.AcceptKey)
	if _, leftOver := s.old.DriverInfo[node.AcceptKey]; leftOver { // 0.4.0 has stored it, perhaps for another machine
		return nil
	}

	named := machineNamed(value)
	namesBoard := n.Machine != nil && (named == nil || n.Machine.Shares(*named))
	var refusal string
	switch {
	case d.PlaceOf(n) != d.PlaceOf(s.old):
		return node.Refuse(op, n, node.Invalid, "A new address of node %s must be read before its machine can be accepted. Change the address first.", n.UUID)
	case n.OtherMachine() != nil:
		refusal = s.acceptOther(named)
	case n.Machine.AwaitsProof() && namesBoard:
		s.acceptBoard()
	case n.StrayAgent() != nil:
		refusal = s.acceptStray(named)
	case n.Machine.AwaitsProof():
		refusal = notNamedText(n.Machine.Identity)
	}
	if refusal != "" {
		return node.Refuse(op, n, node.Invalid, "The machine was not accepted, because %s", refusal)
	}
	return nil
}

// acceptOther accepts the machine at the BMC's address, or says why not. The present holders count, not those of the last reading.
func (s *step) acceptOther(named *node.Identity) (refusal string) {
	other := s.n.OtherMachine()
	holder := stake.Machine(s.sighting(other.Identity, node.Signs{})).Holder
	switch {
	case named != nil && !other.Matches(*named):
		return notNamedText(other.Identity)
	case s.keeps(holder, other.Identity):
		return "it belongs to " + s.ownerText(holder) + ". Correct the address. " + s.keeperFirst(holder)
	case named == nil && (other.Taken || holder != nil):
		return "the request does not name it. " + other.Note
	}

	s.history("conductor", acceptedText(s.n.Machine.LastIdentity(), other.Identity, "it was accepted by "+by(s.env.Meta.By)), false)
	s.replace(other.Identity, node.BoardAccepted)
	return ""
}

// keeps reports whether this node may not accept the machine of a holder, which may be nil. A free node would switch off and erase a
// machine in use. A node in use may go first, or else two that have exchanged their boards would wait for each other. And a holder that
// finds its machine at its own address may have a second one with equal values.
func (s *step) keeps(holder *node.Node, machine node.Identity) bool {
	if holder == nil || s.n.InUse() || !stake.Occupied(holder) {
		return false
	}
	if s.n.Suspect && !holder.InUse() { // swapped rows of a file leave both nodes so
		return false
	}

	d := s.env.Facts.Drivers
	theirs := holder.Machine
	wasTheirs := theirs.Former != nil && theirs.Former.IsSame(machine)
	unsure := holder.Maintenance || theirs.AwaitsProof() && wasTheirs
	return holder.LostMachine() || unsure && d.MachineOf(holder) != d.MachineOf(s.n) // at one address, the gate guards it (G2)
}

// acceptBoard spares a new board its proof.
func (s *step) acceptBoard() {
	known := *s.n.Machine
	settle(&known, node.BoardAccepted)
	known.Stray = nil
	s.n.Machine = &known
	s.history("conductor", "The machine with "+machineText(known.Identity)+" was accepted by "+by(s.env.Meta.By)+".", false)
}

// acceptStray accepts the machine of the agent that was last refused, or says why not.
func (s *step) acceptStray(named *node.Identity) (refusal string) {
	stray := *s.n.StrayAgent()
	isNamed := named != nil && (named.Serial == stray.Mark || named.Shares(node.Identity{Serial: stray.Serial}))
	needsName := named != nil || stray.Holder != ""
	switch {
	case stray.InUse:
		return "the node's last agent ran on the machine of a node in use. Correct this node's ports."
	case needsName && !isNamed:
		return "the request does not name the machine of the node's last agent. Check the node's ports."
	}

	stray.Accepted = true
	known := *s.n.Machine
	known.Stray = &stray
	s.n.Machine = &known
	s.history("conductor", "The machine of the node's last agent was accepted by "+by(s.env.Meta.By)+".", false)
	return ""
}
