// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"

	"ferrite/node/gate"
)

// This file says when a BMC is asked for its machine, and which answer a request expects.

// Question says why a node's machine is to be identified; 0 = it is not.
type Question uint8

// The questions.
const (
	LearnMachine   Question = iota + 1 // the record lacks something; that can wait
	CompareMachine                     // the reading may be another machine's
	ReviewMachine                      // the other machine of the record still answers, but the verdict on it may have changed
)

// AfterReading returns what is to be asked after a reading, and whether that must stay out of the record (I1, I3). known may be nil.
func AfterReading(known *KnownMachine, shown Identity) (_ Question, foreign bool) {
	if known.changedDriver() {
		return CompareMachine, true
	}
	if !known.AskedBMC() {
		return LearnMachine, false
	}
	if known.Restless {
		shown.GUID = GUID{}
	}
	switch other := known.Other; {
	case other != nil && known.stillTaken(shown):
		return ReviewMachine, true
	case other != nil, !known.Admits(shown):
		return CompareMachine, true
	case known.GUID.IsZero() && !shown.GUID.IsZero(): // it may be a new board, which must be seen while it is off
		return CompareMachine, false
	case known.Readdressed, known.Repaired, known.With(shown) != known.Identity:
		return LearnMachine, false
	default:
		return 0, false
	}
}

// AwaitsIdentity reports whether a node's BMC is to be asked for its machine, even while the power sync does not read it.
func (n *Node) AwaitsIdentity() bool {
	switch {
	case n.Intent != nil, n.Refused.OfStored(): // one more refused login could lock the account
		return false
	case n.WrongMachine(): // nothing else would notice that its own machine is back (I3)
		return true
	case n.AwaitsAdoption(): // it may stay unverified for years, and its machine would pass for a new board at another address (I5)
		return !n.Machine.AskedBMC() || n.Machine.Readdressed && n.Machine.Other == nil
	default:
		return false
	}
}

// stillTaken reports whether asking the BMC would only repeat the identity of another node's machine. A missing serial number may appear
// later, and a machine that no node has may have gone off.
func (k *KnownMachine) stillTaken(shown Identity) bool {
	other := k.Other
	repeats := other.Serial != "" && other.Shares(shown) && other.Admits(shown)
	return other.Taken && repeats && k.Conflicts(shown)
}

// changedDriver reports whether only an earlier driver has seen the machine. k may be nil.
func (k *KnownMachine) changedDriver() bool { return k != nil && k.Former != nil && !k.AskedBMC() }

// JudgedBy returns the identity that the rules judge for a message, if they judge one.
func (n *Node) JudgedBy(m Msg) (seen Identity, judges bool) {
	switch m := m.(type) {
	case MachineSeen:
		return m.Identity, true
	case InstallerSign:
		return m.Machine, !m.Machine.IsEmpty()
	case Done:
		if m.Machine != nil {
			return *m.Machine, true
		}
	case UpdateNode:
		if other := n.OtherMachine(); other != nil {
			return other.Identity, true
		}
	}
	return Identity{}, false
}

// NeedsSigns reports whether the verdict on an answer of the node's BMC may depend on the machine's Signs.
func (n *Node) NeedsSigns(seen Identity) bool {
	known := n.Machine.Copy()
	mayBeNew := known.Conflicts(seen) || known.changedDriver()
	return mayBeNew || known.Other != nil || known.AwaitsProof()
}

// ErasesByBMC reports whether an effect destroys data without an agent that could show which machine it is on.
func (e Effect) ErasesByBMC() bool {
	return e.Step.isRAIDByBMC() && e.Acts.Has(gate.Erases)
}

func (st StepSpec) isRAIDByBMC() bool { return st.Interface == "raid" && !st.Agent }

// IdentifiesFirst reports whether the BMC is asked for its machine before an effect, because the driver's own comparison would prove
// too little (I2). holders finds the other nodes that have a value.
func (d Drivers) IdentifiesFirst(n *Node, e Effect, holders func(*Node, ...Identity) []*Node) bool {
	known, showsSerial := n.Machine.Copy(), d.Of(n, "power").Reach.ShowsSerial
	onlyBySerial := known.GUID.IsZero() && known.Serial != "" && !showsSerial
	mayHarm := e.Kind == DrivePower || e.Acts.Has(gate.MayCrash|gate.Flashes)

	switch {
	case e.ErasesByBMC(), n.flashesElsewhere(): // the gate must know of a new board, and that may show a port by now
		return true
	case known.HasMAC() && mayHarm && d.NeedsMAC(n, holders):
		return true
	case !known.AskedBMC():
		verified := n.ProvisionState != Enroll && n.ProvisionState != Verifying
		return known.changedDriver() || verified && e.Acts.Has(gate.Cuts|gate.MayCrash|gate.Flashes)
	case e.Kind == DrivePower && onlyBySerial:
		return true
	case n.StrayAgent() != nil && n.InFlow(): // the agent's serial number may be one that the BMC has too by now
		return e.Act == PowerOn
	case !n.Intent.Sync || !n.Intent.CutsPower():
		return false
	case showsSerial:
		return known.IsEmpty()
	}

	guid := Identity{GUID: known.GUID}
	hasGUID := func(h *Node) bool { return h.Machine.Shares(guid) }
	return guid.IsEmpty() || slices.ContainsFunc(holders(n, guid), hasGUID)
}

// NeedsAnswer reports whether a command is withheld if that question fails. Any other goes on unconfirmed, and meets the failure itself.
func (n *Node) NeedsAnswer() bool {
	return n.Intent.Sync || n.Machine.changedDriver() || n.flashesElsewhere()
}

// flashesElsewhere reports whether the current step writes firmware at a changed address that has yet to be proven (I4).
func (n *Node) flashesElsewhere() bool {
	return n.Machine.AddressChanged() && n.Intent.hasStep() && n.Intent.Steps[0].Flashes()
}

// WithMachineOf returns the record of some work with the verdict on its machine, which may have come since the work began. now is the
// present record; nil = the node is gone.
func (n *Node) WithMachineOf(now *Node) *Node {
	if now == nil || now.Rev <= n.Rev {
		return n
	}
	present := *n
	present.Machine = now.Machine
	return &present
}

// ExpectedMachine returns the machine that the requests of some work are meant for (I2). The work keeps the record n that it began with,
// so the present one counts; that is nil if the node is gone.
func (n *Node) ExpectedMachine(now *Node) Identity {
	known := n.Machine
	if now != nil && now.Rev > n.Rev && now.Machine.AskedBMC() {
		known = now.Machine
	}
	if known == nil {
		return Identity{}
	}
	erases := n.Intent.hasStep() && n.Intent.Steps[0].isRAIDByBMC()
	if erases && known.AwaitsProof() && known.Former != nil { // the board has changed since the gate was asked (I5)
		return *known.Former
	}

	// The gate has passed this work before anybody knew of the other machine, so the tolerance for a new address is not for it (I4).
	unaware := n.OtherMachine() == nil
	bySync := n.Intent != nil && n.Intent.Sync
	interrupts := n.Intent.CutsPower() || n.Intent != nil && n.Intent.Verb == VerbNMI
	needsOwn := n.InFlow() || bySync || interrupts
	if unaware && needsOwn {
		return known.Identity
	}
	return known.Expected()
}
