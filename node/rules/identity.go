// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"reflect"
	"slices"
	"time"

	"ferrite/node"
)

// This file judges what a BMC says about its machine (I1, I3 to I5).

// restlessWithin is the time in which a second change of the GUID alone shows that the BMC makes it up.
const restlessWithin = time.Hour

// onMachineSeen may come at any time, also during an operation: the driver waits for its commit before it goes on.
func (s *step) onMachineSeen(m node.MachineSeen) (node.Decision, error) {
	othersWork := s.n.Intent != nil || s.n.Paused != nil || s.n.ConsoleWanted // this write's claim would hide that it is lost (S3, N4)
	if m.At != s.env.Facts.Drivers.PlaceOf(s.n) || othersWork && !s.mine(s.n.Owner) {
		return node.Decision{}, nil
	}
	s.compareMachine(m.Identity)
	recovered := s.endPowerFailureAtStop()
	if !recovered && reflect.DeepEqual(s.n.Machine, s.old.Machine) {
		return node.Decision{}, nil
	}
	return s.commit()
}

// compareMachine updates the record after an answer of its BMC.
func (s *step) compareMachine(seen node.Identity) {
	n, f := s.n, &s.env.Facts
	if !n.Machine.AskedBMC() {
		n.Machine = &node.KnownMachine{Identity: seen, Source: f.Drivers.SourceOf(n), Disks: n.Machine.Copy().Disks}
		return
	}
	known := *n.Machine
	if known.Restless {
		seen.GUID = node.GUID{}
	}
	if known.Other != nil && !known.Conflicts(seen) && !known.Shares(seen) {
		return // a BMC that shows placeholders while it starts does not prove that the machine is back
	}
	if known.Other != nil && known.Other.Conflicts(seen) { // this is not the machine that the operator's address has led to
		known.Readdressed = false
	}

	// A value that many machines have neither contradicts nor agrees.
	before, now := f.Drivers.Distinctive(n, known.Identity, f.Holders), f.Drivers.Distinctive(n, seen, f.Holders)
	agrees := before.Shares(now)
	owners := s.ownersOf(now, known.Changes(now), agrees)
	switch unverified := n.ProvisionState == node.Enroll || n.ProvisionState == node.Verifying; {
	case len(owners) > 0:
		s.stopAt(known, seen, owners)
	case !before.Conflicts(now):
		s.confirm(known, seen)
	case agrees, known.Drawn && seen.Drawn:
		s.renew(known, seen)
	case known.Readdressed && watchesTask(n):
		s.stopAt(known, seen, nil)
	case unverified:
		s.accept(seen, "the node was not verified yet", false)
	case known.Repaired && !known.Readdressed && known.Other == nil:
		s.accept(seen, "it follows a maintenance", false)
	case s.env.Policy.AcceptUnknown:
		s.accept(seen, "accept_unknown_machines is set, so check that it is the right one", true)
	default:
		s.stopAt(known, seen, nil)
	}
}

// ownersOf returns the nodes whose machine has answered. changed are those of its values that contradict the record.
func (s *step) ownersOf(seen, changed node.Identity, agrees bool) []*node.Node {
	f := &s.env.Facts
	otherWays := f.Drivers.OtherWays(s.n, f.Holders)
	// A typing error, or the first of two corrections, also gives two nodes one address, and a default value may be all that agrees.
	known := s.n.Machine
	mayBeUpdate := agrees && !known.Readdressed && (known.Other == nil || !known.Other.Taken)
	return slices.DeleteFunc(slices.Clone(f.Holders), func(h *node.Node) bool {
		// An update may give a whole rack one GUID. The serial numbers then still tell the machines apart.
		differs := h.Machine.Source == s.n.Machine.Source && h.Machine.Changes(seen).Serial != ""
		// A second node of this machine has only learned of the update first.
		second := f.Drivers.MachineOf(h) == f.Drivers.MachineOf(s.n) || slices.Contains(otherWays, h)
		return !h.Machine.Shares(changed) || differs || mayBeUpdate && second
	})
}

// ownersOfOther returns the nodes that have, at present, the machine which the record knows in place of the node's own.
func (s *step) ownersOfOther() []*node.Node {
	other, f := s.n.OtherMachine(), &s.env.Facts
	if other == nil {
		return nil
	}
	known := s.n.Machine.Identity
	before, now := f.Drivers.Distinctive(s.n, known, f.Holders), f.Drivers.Distinctive(s.n, other.Identity, f.Holders)
	return s.ownersOf(now, known.Changes(now), before.Shares(now))
}

// keeperAmong returns an owner whose machine this node may not accept; nil = there is none. A free node would switch off and erase a
// machine in use. A node in use may go first, or else two that have exchanged their boards would wait for each other (I5).
func (s *step) keeperAmong(owners []*node.Node) *node.Node {
	if s.n.InUse() {
		return nil
	}
	for _, owner := range owners {
		if owner.InUse() && lacksOwnMachine(owner) {
			return owner
		}
	}
	return nil
}

// lacksOwnMachine reports whether a node's address leads to another machine, or is new and not read yet. Otherwise a node that sees the
// same identity may have the same address, which the gate guards (G2), or a second machine with equal values.
func lacksOwnMachine(n *node.Node) bool { return n.Machine.Other != nil || n.Machine.Readdressed }

// confirm notes that the node's own machine has answered.
func (s *step) confirm(known node.KnownMachine, seen node.Identity) {
	if known.Other != nil {
		s.history("monitoring", "The node's own machine answers again.", false)
		s.n.Unproven = true // the recorded power state may be the other machine's, so the first reading switches nothing off
	}
	known.Identity = known.With(seen)
	known.Drawn = seen.Drawn && known.Serial == ""
	known.Readdressed, known.Repaired, known.Other = false, known.Repaired && s.n.Maintenance, nil
	s.setMachine(&known)
}

// renew follows a machine of which one value has changed, as after an update or a restart of its BMC.
func (s *step) renew(known node.KnownMachine, seen node.Identity) {
	s.history("monitoring", renewedText(known.Identity, seen), false)
	if !known.Changes(seen).GUID.IsZero() {
		known.Restless = s.env.Now.Sub(known.Renewed) < restlessWithin
		known.Renewed = s.env.Now
	}
	if known.Restless { // each login would stop a reading, and cost a commit
		known.GUID, seen.GUID = node.GUID{}, node.GUID{}
	}
	s.confirm(known, seen)
}

// accept makes another machine the node's own. The recorded power state is the old one's, so the first reading switches nothing off.
func (s *step) accept(seen node.Identity, why string, warns bool) {
	old := s.n.Machine
	s.history("conductor", acceptedText(old.Identity, seen, why), warns)
	s.setMachine(&node.KnownMachine{Identity: seen, Source: old.Source, Repaired: old.Repaired && s.n.Maintenance, Disks: old.Disks})
	s.n.Unproven = true
}

// stopAt records that another machine answers. At an address that an operator gave, that may be intended, unless the machine is
// another node's: the gate would take two nodes in use at one address for peers, which may switch their machine off.
func (s *step) stopAt(known node.KnownMachine, seen node.Identity, owners []*node.Node) {
	taken := len(owners) > 0
	if known.Other != nil && !known.Other.Conflicts(seen) { // a part of this answer may have failed
		seen = known.Other.With(seen)
	}
	other := &node.OtherMachine{Identity: seen, Tolerated: known.Readdressed && !taken && !watchesTask(s.n), Taken: taken}
	s.describeOther(other, owners)
	isNews := known.Other == nil || known.Other.Note != other.Note
	known.Other = other
	s.setMachine(&known)
	if isNews {
		s.fail("monitoring", "%s", other.Note)
	}
}

// ignoresReadings reports whether the power state of the machine that answers must stay out of the record (I3). One at a new address
// counts, but cannot show that the node's own machine is still free (L6).
func ignoresReadings(n *node.Node) bool {
	return n.WrongMachine() || n.OtherMachine() != nil && n.Unread
}

// watchesTask reports whether the node waits for its BMC's work. Another BMC would show that nothing is written (S17).
func watchesTask(n *node.Node) bool { return n.Intent == nil && n.BMCBusy() != "" }

// setMachine also removes the note of an earlier contradiction from last_error.
func (s *step) setMachine(known *node.KnownMachine) {
	was := s.n.OtherMachine()
	s.n.Machine = known
	ends := was != nil && s.n.OtherMachine() == nil
	if ends && s.n.LastError == was.Note && !hasFailed(s.n) { // Metal3 waits for the cause of a failed state
		s.n.LastError = ""
	}
}

// readdress follows a PATCH. What was found at the old address no longer counts, and another protocol may spell the machine differently.
func (s *step) readdress() {
	d := s.env.Facts.Drivers
	switch {
	case !s.n.Machine.AskedBMC() || d.PlaceOf(s.n) == d.PlaceOf(s.old):
	case d.SourceOf(s.n) != s.n.Machine.Source:
		s.setMachine(nil)
		if disks := s.old.Machine.Disks; disks != "" {
			s.n.Machine = &node.KnownMachine{Disks: disks}
		}
	default:
		known := *s.n.Machine
		known.Readdressed, known.Other = true, nil
		s.setMachine(&known)
	}
}

// correctsAddress reports whether a PATCH is one that a stopped node takes even while its flow waits (I3). Accepting is none, because the
// flow would go on with a machine on which it has not begun.
func correctsAddress(n *node.Node, m node.UpdateNode) bool {
	if !n.WrongMachine() || !slices.Equal(m.Changed, []string{"driver_info"}) {
		return false
	}
	return !acceptsMachine(n, m)
}

// acceptsMachine reports whether a PATCH asks to accept the machine that answers in place of the node's own.
func acceptsMachine(n *node.Node, m node.UpdateNode) bool {
	_, asks := m.Want.DriverInfo[node.AcceptKey]
	return asks && n.OtherMachine() != nil
}

// expectRepair notes that an operator has set maintenance, after which the machine may have another board.
func (s *step) expectRepair() {
	if s.n.Machine.AskedBMC() && s.n.Machine.Other == nil {
		known := *s.n.Machine
		known.Repaired = true
		s.n.Machine = &known
	}
}

// acceptByPatch takes AcceptKey out of driver_info, and does what it asks. Its value is true, or names the other machine (I5).
func (s *step) acceptByPatch(op string) error {
	n := s.n
	value, given := n.DriverInfo[node.AcceptKey]
	if !given || reflect.DeepEqual(n.DriverInfo, s.old.DriverInfo) {
		return nil
	}
	n.DriverInfo = node.Without(n.DriverInfo, node.AcceptKey)
	if _, leftOver := s.old.DriverInfo[node.AcceptKey]; leftOver { // 0.4.0 has stored it, perhaps for another machine
		return nil
	}
	named, other := machineNamed(value), n.OtherMachine()
	keeper := s.keeperAmong(s.ownersOfOther())
	switch d := s.env.Facts.Drivers; {
	case d.PlaceOf(n) != d.PlaceOf(s.old):
		return node.Refuse(op, n, node.Invalid, "A new address of node %s must be read before its machine can be accepted. Change the address first.", n.UUID)
	case other == nil:
		return nil
	case named != nil && !other.Shares(*named):
		return node.Refuse(op, n, node.Invalid, "The machine was not accepted, because the request does not name it: the BMC reports %s. Check the BMC's address.", machineText(other.Identity))
	case keeper != nil:
		return node.Refuse(op, n, node.Invalid, "The machine was not accepted, because it belongs to %s. Correct the address. %s", s.ownerText(keeper), keeperFirst)
	case named == nil && other.Taken:
		return node.Refuse(op, n, node.Invalid, "The machine was not accepted, because the request does not name it. %s", other.Note)
	}
	s.accept(other.Identity, "it was accepted by "+by(s.env.Meta.By), false)
	return nil
}
