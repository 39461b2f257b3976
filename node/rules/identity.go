// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"time"

	"ferrite/node"
	"ferrite/node/internal/belief"
	"ferrite/node/internal/stake"
)

// This file stores the verdict on what a BMC or an agent says about its machine (I1, I3 to I5, D1). Package stake finds it.

// restlessWithin is the time in which a second change of the GUID alone shows that the BMC makes it up.
const restlessWithin = time.Hour

// unrecordedEndpoint stands for an earlier address that 0.5.0 did not record. It equals no real one.
const unrecordedEndpoint = "?"

// onMachineSeen may come at any time, also during an operation: the driver waits for its commit before it goes on.
func (s *step) onMachineSeen(m node.MachineSeen) (node.Decision, error) {
	othersWork := s.n.Intent != nil || s.n.Paused != nil || s.n.ConsoleWanted // this write's claim would hide that it is lost (S3, N4)
	if m.At != s.env.Facts.Drivers.PlaceOf(s.n) || othersWork && !s.mine(s.n.Owner) {
		return node.Decision{}, nil
	}
	s.recordMachine(m.Identity, m.Signs)
	recovered := s.endPowerFailureAtStop()
	if !recovered && reflect.DeepEqual(s.n.Machine, s.old.Machine) {
		return node.Decision{}, nil
	}
	return s.commit()
}

// sighting puts an answer of the node's BMC beside the records.
func (s *step) sighting(seen node.Identity, signs node.Signs) stake.Sighting {
	f := &s.env.Facts
	return stake.Sighting{Identity: seen, Signs: signs, Node: s.n, Ports: f.Cards, Holders: f.Holders, Drivers: f.Drivers}
}

// recordMachine updates the record after an answer of its BMC.
func (s *step) recordMachine(seen node.Identity, signs node.Signs) {
	known := s.n.Machine.Copy()
	known.Source = s.env.Facts.Drivers.SourceOf(s.n)
	shownGUID := seen.GUID
	if known.Restless {
		seen.GUID = node.GUID{}
	}
	if other := known.Other; other != nil {
		if showsNothing(known, seen) {
			return
		}
		if other.Conflicts(seen) { // this is not the machine that the operator's address has led to
			known.Readdressed = false
		} else if other.Shares(seen) || other.IsEmpty() { // a part of this answer may have failed
			seen = other.With(seen)
		}
	}

	sighting := s.sighting(seen, signs)
	if known.Restless && known.Conflicts(seen) { // beside another serial number, the GUID may show whose machine it is
		sighting.GUID = shownGUID
	}
	if known.AwaitsProof() && !known.Conflicts(seen) && sighting.ShowsPort() {
		known.Standing = node.BoardProven
	}

	verdict := stake.Machine(sighting)
	hidesTask := known.Readdressed && watchesTask(s.n)
	switch {
	case verdict.Row == stake.Own, verdict.Row == stake.Unconfirmed:
		s.confirm(known, seen)
	case verdict.Row == stake.Repair:
		s.history("conductor", acceptedText(known.LastIdentity(), seen, string(verdict.Why)), false)
		s.replace(seen, s.standingAfter(verdict.Why))
	case verdict.Row == stake.Unknown && s.env.Policy.AcceptUnknown && !hidesTask:
		s.history("conductor", acceptedText(known.LastIdentity(), seen, "accept_unknown_machines is set, so check that it is the right one"), true)
		s.replace(seen, node.BoardAccepted)
	default:
		s.stopAt(known, seen, verdict.Holder)
	}
}

// showsNothing reports whether an answer has no value to compare, as from a BMC that is starting. That does not end a stop.
func showsNothing(known node.KnownMachine, seen node.Identity) bool {
	own := known.LastIdentity()
	return !own.IsEmpty() && !own.Conflicts(seen) && !own.Shares(seen)
}

// confirm notes that the node's own machine has answered.
func (s *step) confirm(known node.KnownMachine, seen node.Identity) {
	isBack := known.Former != nil && known.Conflicts(seen) && known.Former.Shares(known.Changes(seen))
	if known.Other != nil || isBack {
		s.history("monitoring", "The node's own machine answers again.", false)
		belief.BoardChanged(s.n) // the recorded power state may be the other machine's, so the first reading switches nothing off
	}

	f := &s.env.Facts
	switch was := f.Drivers.Distinctive(s.n, known.Identity, f.Holders); {
	case isBack:
		known.Identity = *known.Former
		known.Former, known.Standing = nil, ""
	case known.IsEmpty(): // the earlier driver's answer has served its purpose
		known.Former = nil
	case was.Conflicts(f.Drivers.Distinctive(s.n, seen, f.Holders)):
		s.renew(&known, seen)
	}

	if known.Changes(seen).Serial != "" && known.Standing == "" { // nodes that shared the old number may share the new one
		known.Former = new(known.Identity)
	}
	known.Identity = known.With(seen)
	if known.Restless { // each login would stop a reading, and cost a commit
		known.GUID = node.GUID{}
	}
	known.Drawn = seen.Drawn && known.Serial == ""
	known.Readdressed, known.Other = false, nil
	if !known.AwaitsProof() || !s.atNewAddress() {
		known.Left = ""
	}
	known.Repaired = known.Repaired && heldByPerson(s.n)
	s.setMachine(&known)
}

// renew notes that one value of the machine has changed, as after an update or a restart of its BMC.
func (s *step) renew(known *node.KnownMachine, seen node.Identity) {
	s.history("monitoring", renewedText(known.Identity, seen), false)
	if !known.Changes(seen).GUID.IsZero() {
		known.Restless = s.env.Now.Sub(known.Renewed) < restlessWithin
		known.Renewed = s.env.Now
	}
}

// standingAfter returns the standing of a board that is taken for a repair.
func (s *step) standingAfter(why stake.Reason) node.Standing {
	hasParts := len(s.env.Facts.Cards) > 0 || s.n.Machine.Disks.BuiltIn() > 0 || !s.n.InspectionFinishedAt.IsZero()
	switch {
	case s.env.Policy.AcceptUnknown:
		return node.BoardAccepted
	case why == stake.ShowsPart, why == stake.NotVerified, !hasParts && !s.atNewAddress():
		return node.BoardProven
	default:
		return node.BoardUnproven
	}
}

// atNewAddress reports whether the node's own machine was last seen at another host or port.
func (s *step) atNewAddress() bool {
	return s.n.Machine.AddressChanged() && s.n.Machine.Left != s.env.Facts.Drivers.EndpointOf(s.n)
}

// replace makes another board the node's own. The recorded power state is the old one's, so the first reading switches nothing off.
func (s *step) replace(seen node.Identity, standing node.Standing) {
	old := s.n.Machine
	known := &node.KnownMachine{
		Identity: seen, Source: s.env.Facts.Drivers.SourceOf(s.n), Standing: standing,
		Repaired: old.Repaired && heldByPerson(s.n), Former: old.Former, Agent: old.Agent, Disks: old.Disks,
		HadTenant: old.HadTenant, Erasure: old.Erasure,
	}
	if !old.IsEmpty() && !old.AwaitsProof() { // an unproven one may never have been the node's
		known.Former = new(old.Identity)
	}
	if known.AwaitsProof() && s.atNewAddress() {
		known.Left = cmp.Or(old.Left, unrecordedEndpoint)
	}
	s.setMachine(known)
	belief.BoardChanged(s.n)
	s.noteLeft(node.LeftOn, "") // the failed flow has never run on this board
	s.noteLeft(node.LeftCD, "")
}

// stopAt records that another machine answers; holder may be nil.
func (s *step) stopAt(known node.KnownMachine, seen node.Identity, holder *node.Node) {
	other := &node.OtherMachine{Identity: seen}
	if holder != nil {
		other.Taken, other.Holder = true, holder.UUID
	} else {
		other.Tolerated = known.Readdressed && !watchesTask(s.n)
	}
	s.describeOther(known, other, holder)

	isNews := known.Other == nil || known.Other.Note != other.Note
	known.Other = other
	known.Repaired = known.Repaired && heldByPerson(s.n)
	s.setMachine(&known)
	if isNews {
		s.failWith(node.NoteOtherMachine, "monitoring", other.Note)
	}
}

// recordAgent notes that an agent runs on the node's machine; seen may be nil.
func (s *step) recordAgent(seen *node.AgentSeen) {
	if seen == nil {
		return
	}
	if seen.Note != "" {
		s.history("conductor", seen.Note, false)
	}

	known := s.n.Machine.Copy()
	known.Agent = new(seen.AgentIdentity)
	known.Stray = nil
	if !s.runsAtEarlierAddress(seen) {
		settle(&known, "")
	}
	s.n.Machine = &known
}

// runsAtEarlierAddress reports whether an agent names the BMC that its node has left. It cannot prove the new board (I4).
func (s *step) runsAtEarlierAddress(seen *node.AgentSeen) bool {
	before, _, _ := strings.Cut(s.n.Machine.Copy().Left, " ")
	host, _ := s.env.Facts.Drivers.WhereIs(s.n)
	namesIt := before == seen.BMC || before == seen.BMCv6
	return s.n.Machine.AwaitsProofElsewhere() && before != host && namesIt
}

// recordStray notes that an agent was refused; stray may be nil.
func (s *step) recordStray(stray *node.StrayAgent) {
	if stray == nil {
		return
	}
	known := s.n.Machine.Copy()
	known.Stray = new(*stray)
	known.Stray.Since = s.env.Now
	s.n.Machine = &known
}

// settle ends a board's wait for its proof. The earlier address then matters only if the present one has not been read.
func settle(known *node.KnownMachine, standing node.Standing) {
	if !known.Readdressed && known.Other == nil {
		known.Left = ""
	}
	known.Standing = standing
}

// watchesTask reports whether the node waits for its BMC's work. Another BMC would show that nothing is written (S17).
func watchesTask(n *node.Node) bool {
	flowIsOver := n.Intent == nil || n.Intent.Cleanup
	return flowIsOver && n.BMCBusy() != ""
}

// setMachine also removes the note of an earlier contradiction from last_error.
func (s *step) setMachine(known *node.KnownMachine) {
	was := s.n.OtherMachine()
	s.n.Machine = known
	if was == nil || s.n.OtherMachine() != nil {
		return
	}
	if hasFailed(s.n) && s.n.ErrorIs(node.NoteOtherMachine) { // Metal3 waits for the cause of a failed state, but its advice would now do harm
		finding, _, _ := strings.Cut(s.n.LastError, stoppedWords)
		s.n.SetError(node.NoNote, strings.TrimSpace(finding)+" That has been resolved since.")
	}
	s.n.DropError(node.NoteOtherMachine)
}

// readdress follows a PATCH. What was found at the old address no longer counts, and another protocol may spell the machine differently.
func (s *step) readdress() {
	d := s.env.Facts.Drivers
	known := s.n.Machine.Copy()
	neverAsked := !known.AskedBMC() && known.Former == nil
	if neverAsked || d.PlaceOf(s.n) == d.PlaceOf(s.old) {
		return
	}

	if !known.Readdressed && known.Left == "" {
		known.Left = d.EndpointOf(s.old)
	}
	known.Readdressed, known.Other = true, nil
	if d.SourceOf(s.n) != known.Source || known.IsEmpty() {
		if !known.IsEmpty() {
			known.Former = new(known.Identity)
		}
		known.Identity, known.Source = node.Identity{MAC: known.MAC}, ""
		known.Renewed, known.Restless = time.Time{}, false
	}
	s.setMachine(&known)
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

// heldByPerson reports whether a maintenance goes on that can announce a repair. Ferrite's own cannot.
func heldByPerson(n *node.Node) bool {
	return n.HasHold(node.HoldOperator) || n.HasHold(node.HoldBatch)
}

// expectRepair notes that an operator has set maintenance, after which the machine may have another board.
func (s *step) expectRepair() {
	if s.n.Machine.AskedBMC() && s.n.Machine.Other == nil {
		known := *s.n.Machine
		known.Repaired = true
		s.n.Machine = &known
	}
}
