// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/node"
	"ferrite/node/internal/belief"
)

// cautionFor returns the caution that a record needs because it has not been written since one of the events.
func cautionFor(t node.Trust, n *node.Node) node.Caution {
	switch {
	case n.Rev < t.Doubted:
		return node.AfterDoubt
	case n.Rev < t.Down:
		return node.AfterDowntime
	case n.Rev < t.Restarted:
		return node.AfterRestart
	default:
		return node.Trusted
	}
}

// cautious returns the node with the marks that its age calls for. The rules see only this node, so any write stores the marks, and none
// can make an old record look current.
func cautious(f *node.Facts, n *node.Node, m node.Msg) *node.Node {
	caution, inFlow := cautionFor(f.Trust, n), n.InFlow()
	if _, starts := m.(node.SetProvision); starts && f.Unconfirmed && n.ProvisionState == node.Available {
		caution, inFlow = max(caution, node.AfterRestart), true
	}
	concerned := caution == node.AfterDoubt || inFlow // only doubt concerns an idle node
	if caution == node.Trusted || !concerned {
		return n
	}
	n = n.Clone()
	if caution == node.AfterDoubt {
		belief.Doubt(n)
		forgetReturn(n)
	}
	if inFlow && !f.NoMachine {
		c := &n.Check
		c.Caution, c.InRamdisk, c.NewAgent = max(c.Caution, caution), c.InRamdisk || inRamdisk(n), false
	}
	return n
}

// keepCaution runs in every commit. It ends the marks whose reason has ended, and tells the operator of a flow that doubt holds.
func (s *step) keepCaution() {
	n, c := s.n, &s.n.Check
	if s.old.Rev < s.env.Facts.Trust.Doubted { // like a backup, the record may lack later VIFs and updates
		n.NoteRestore(s.env.Now)
	}
	n.WasAvailable = n.Unread && n.ProvisionState == node.Manageable && s.old.UnreadAndAvailable(false)
	c.Withheld = c.Withheld && n.ProvisionState.Row().Hold
	failed := s.old.InFlow() && (n.ProvisionState.Row().Failure || n.ProvisionState == node.ErrorState)
	if failed && c.Caution == node.AfterDoubt { // the usual answer to a failure is to undeploy or to try again
		s.suspect("The work has failed before the machine has shown that it is not in use, and the data folder may be older than the machine. Check the machine before you unset maintenance.")
	}
	idle := n.Intent == nil && n.Paused == nil
	heldWhileWaiting := c.Held && !c.Withheld
	switch doubt := s.env.Facts.Trust.Doubt; {
	case doubt && !c.Held && n.ProvisionState.Row().Wait:
		s.noteHeld()
	case heldWhileWaiting && (idle || !doubt):
		s.endHeld()
	}
	if idle {
		*c = node.Check{}
	} else if c.Caution != node.Trusted {
		c.InRamdisk = c.InRamdisk || inRamdisk(n)
	}
}

// adoptAdvice is the next step for an idle node whose machine may be in use.
const adoptAdvice = "If it is in use, manage and adopt the node; then, or if it is free, unset maintenance."

// acceptStart follows a start that Ferrite did not make. An available machine may have been deployed by a later state of this log.
func (s *step) acceptStart() {
	n := s.n
	if n.ProvisionState == node.Available && !s.explainsStart() {
		s.d.Evidence = "the machine runs, although the node is available and was left switched off"
	}
	if n.ProvisionState == node.Available || s.env.Facts.Trust.Doubt {
		s.suspectStart()
	}
}

// explainsStart reports whether a running machine says nothing about the rest of the log: it comes from a maintenance, in which people
// start machines by hand, or was left on for a firmware write, and the last downtime was too short for a deployment.
// It still protects itself.
func (s *step) explainsStart() bool {
	t := s.env.Facts.Trust
	return (s.old.Unwatched || s.old.WaitsForWrite()) && t.Down < t.Restarted
}

// withoutInstance are the states in which the record of an idle node knows of no running instance.
var withoutInstance = []node.State{node.Manageable, node.Available, node.InspectFailed, node.CleanFailed, node.DeployFailed}

// suspectStart protects a machine that runs against its record, unless the record knows of its instance.
func (s *step) suspectStart() {
	if slices.Contains(withoutInstance, s.n.ProvisionState) {
		why := "The machine was found running, although the node has no instance and Ferrite did not start it. The data folder may be older than the machine. " + adoptAdvice
		s.history("monitoring", why, true)
		s.suspect(why)
	}
}

// forgetReturn keeps the flow of a record that may be older than its machine from making the node available (L6).
func forgetReturn(n *node.Node) {
	if i := n.FlowUnderWay(); i != nil {
		i.Returns = false
	}
}
