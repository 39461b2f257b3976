// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"cmp"
	"slices"
)

// A data folder may be older than its machines although nobody has restored it (L6, ADR 53). This file says what that means for a
// record. withhold.go says what doubt holds, and sight.go how a machine is compared with its record.

// Trust is what is known about the age of the log. Each revision is the first one after the latest event of its kind; 0 = there was none.
type Trust struct {
	Doubt bool // there is evidence that the log is older than the machines, and no operator has lifted the doubt

	Restarted Rev // a start that no running peer has confirmed
	Down      Rev // such a start after enough downtime for a deployment, or after an unknown downtime
	Doubted   Rev // evidence for doubt
}

// Caution says how much a machine must show before a flow that was found in the log goes on. The numbers are stored.
type Caution uint8

// The levels of caution, in rising order.
const (
	Trusted       Caution = iota // nothing is checked
	AfterRestart                 // the machine must not contradict its record
	AfterDowntime                // in addition, a running machine whose agent is silent is not booted again
	AfterDoubt                   // the machine must show that it is not in use
)

// Check is what a flow keeps while its record may be out of date.
type Check struct {
	Caution   Caution `json:",omitzero"`
	InRamdisk bool    `json:",omitzero"` // the flow has booted its ramdisk, and has not yet set the machine to boot from the disk
	NewAgent  bool    `json:",omitzero"` // an agent has started since: it shows that the machine runs the ramdisk, but not what is on the disk

	Held     bool `json:",omitzero"` // last_error says that doubt holds the flow
	Withheld bool `json:",omitzero"` // doubt has put the flow on hold, and lifting it continues the flow
}

// cautionFor returns the caution that a record needs because it has not been written since one of the events.
func (t Trust) cautionFor(n *Node) Caution {
	switch {
	case n.Rev < t.Doubted:
		return AfterDoubt
	case n.Rev < t.Down:
		return AfterDowntime
	case n.Rev < t.Restarted:
		return AfterRestart
	default:
		return Trusted
	}
}

// Awaits reports whether an idle or paused node has yet to record that doubt was raised or lifted. Activated does that.
func (t Trust) Awaits(n *Node) bool {
	lifted := n.Check.Held && !t.Doubt
	return n.Intent == nil && n.Quarantined == "" && (n.Rev < t.Doubted || lifted)
}

// flowUnderWay returns the operation that changes the provision state, whether it runs or is paused; nil = there is none.
func (n *Node) flowUnderWay() *Intent {
	if i := cmp.Or(n.Paused, n.Intent); i != nil && i.movesState() {
		return i
	}
	return nil
}

// InFlow reports whether the node has such an operation.
func (n *Node) InFlow() bool { return n.flowUnderWay() != nil }

// cautious returns the node with the marks that its age calls for. The rules see only this node, so any write stores the marks, and none
// can make an old record look current.
func (f *Facts) cautious(n *Node, m Msg) *Node {
	caution, inFlow := f.Trust.cautionFor(n), n.InFlow()
	if _, starts := m.(SetProvision); starts && f.Unconfirmed && n.ProvisionState == Available {
		caution, inFlow = max(caution, AfterRestart), true
	}
	if caution == Trusted || caution != AfterDoubt && !inFlow {
		return n
	}
	n = n.Clone()
	if caution == AfterDoubt && !n.Unread {
		n.Unread, n.Doubted = true, true
	}
	if caution == AfterDoubt {
		n.forgetReturn()
	}
	if inFlow && !f.NoMachine {
		c := &n.Check
		c.Caution, c.InRamdisk, c.NewAgent = max(c.Caution, caution), c.InRamdisk || n.inRamdisk(), false
	}
	return n
}

// keepCaution runs in every commit. It ends the marks whose reason has ended, and tells the operator of a flow that doubt holds.
func (s *step) keepCaution() {
	n, c := s.n, &s.n.Check
	n.Doubted, n.Suspect = n.Doubted && n.Unread, n.Suspect && n.Maintenance
	c.Withheld = c.Withheld && fsm[n.ProvisionState].Hold
	failed := s.old.InFlow() && (fsm[n.ProvisionState].Failure || n.ProvisionState == ErrorState)
	if failed && c.Caution == AfterDoubt { // the usual answer to a failure is to undeploy or to try again
		s.suspect("The work has failed before the machine has shown that it is not in use, and the data folder may be older than the machine. Check the machine before you unset maintenance.")
	}
	idle := n.Intent == nil && n.Paused == nil
	switch doubt := s.env.Facts.Trust.Doubt; {
	case doubt && !c.Held && fsm[n.ProvisionState].Wait:
		s.noteHeld()
	case c.Held && !c.Withheld && (idle || !doubt):
		s.endHeld()
	}
	if idle {
		*c = Check{}
	} else if c.Caution != Trusted {
		c.InRamdisk = c.InRamdisk || n.inRamdisk()
	}
}

// suspect takes a node out of service because its machine may be in use. Unsetting maintenance ends that.
func (s *step) suspect(why string) {
	n := s.n
	n.Suspect = true
	endsByItself := n.Fault == FaultPower || n.MaintenanceReason == guardReason
	if !n.Maintenance || endsByItself {
		n.Maintenance, n.MaintenanceReason, n.Fault = true, why, ""
	}
}

// adoptAdvice is the next step for an idle node whose machine may be in use.
const adoptAdvice = "If it is in use, manage and adopt the node; then, or if it is free, unset maintenance."

// startedByOthers reports whether a reading finds a machine running that the power sync must not switch off, because the record that
// calls it off may be out of date.
func (s *step) startedByOthers(hw PowerState) bool {
	f := &s.env.Facts
	return hw == PowerOn && s.n.PowerState == PowerOff && (f.Trust.Doubt || f.Unconfirmed)
}

// acceptStart believes such a reading. An available machine that Ferrite did not start may have been deployed by a later state of this log.
func (s *step) acceptStart() (Decision, error) {
	n := s.n
	n.SyncFails = 0
	if n.ProvisionState == Available {
		s.d.Evidence = "the machine runs, although the node is available and was left switched off"
	}
	if n.ProvisionState == Available || s.env.Facts.Trust.Doubt {
		s.suspectStart()
	}
	return s.believe(PowerOn, "the record may be older than the machine")
}

// withoutInstance are the states in which the record of an idle node knows of no running instance.
var withoutInstance = []State{Manageable, Available, InspectFailed, CleanFailed, DeployFailed}

// suspectStart protects a machine that runs against its record, unless the record knows of its instance.
func (s *step) suspectStart() {
	if slices.Contains(withoutInstance, s.n.ProvisionState) {
		why := "The machine was found running, although the node has no instance and Ferrite did not start it. The data folder may be older than the machine. " + adoptAdvice
		s.history("monitoring", why, true)
		s.suspect(why)
	}
}

// lostPower reports whether the first reading under doubt finds a machine off that should be on. Doubt leaves that to the usual rules,
// so that a site recovers from a power cut.
func (n *Node) lostPower(m SyncSample) bool {
	return n.Doubted && m.State == PowerOff && n.PowerState == PowerOn
}
