// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"

	"ferrite/internal/errcode"
	"ferrite/node"
)

// onSetMaintenance handles PUT and DELETE /maintenance: one commit, no intent (S8).
func (s *step) onSetMaintenance(m node.SetMaintenance) (node.Decision, error) {
	switch {
	case !m.On:
		s.n.KeepOnlyHolds(s.old.HoldsLeftBy(s.env.Meta, m))
	case m.Suspect:
		s.suspect(m.Reason)
	default:
		s.holdForPerson(m)
	}
	if err := s.locked(m.MsgName()); err != nil {
		return s.refused("maintenance_set", err)
	}

	s.notice(node.Notice{Action: "maintenance_set", Status: node.Start, API: true, Node: s.snap()})
	s.notice(node.Notice{Action: "maintenance_set", Status: node.End, API: true})
	return s.commit()
}

// keepSuspicion refuses a routine request that would end the hold "may be in use" (G3). Ansible's module, for one, ends
// any maintenance before it deploys.
func (s *step) keepSuspicion(m node.Msg) error {
	n := s.old
	if s.env.Meta.Batch {
		return n.RefusesInBatch(m)
	}
	if n.HeldByRestore() {
		return n.RefusesEnd(m)
	}
	if !n.Suspect || !node.EndsHoldsUnchecked(m) || !s.runsUnexplained() {
		return nil
	}

	return node.Refuse(m.MsgName(), n, node.Conflict, "Node %[1]s stays in maintenance, because its machine was found "+
		`running and may be in use. If it is in use, adopt it. If it is free, run "ferrite node maintenance off %[1]s", `+
		"or request a power-off and try again.", nodeWord(n)).WithCode(errcode.MayBeInUse)
}

// runsUnexplained reports whether a machine was last seen running, although its node is idle and has no instance.
func (s *step) runsUnexplained() bool {
	n := s.old
	seenRunning := n.PowerState == node.PowerOn && !n.UnreadAndAvailable(s.env.Facts.NoMachine)
	cameRunning := n.ProvisionState == node.Manageable && n.FoundRunning()
	return seenRunning && !cameRunning && slices.Contains(withoutInstance, n.ProvisionState)
}

func (s *step) holdForPerson(m node.SetMaintenance) {
	s.expectRepair()
	h := s.ownHold(m.Reason)
	if s.env.Meta.Batch {
		h.Author = m.Author
		s.n.AddHold(h)
		return
	}
	s.n.ReplaceOwnReason(s.env.Meta, h)
}

// ownHold returns a hold of the step's caller. That of a project names it, so that the project can end it.
func (s *step) ownHold(reason string) node.Hold {
	h := node.Hold{Kind: node.HoldBatch, Reason: reason}
	if meta := s.env.Meta; meta.Project != "" {
		h.Author = meta.By
		if s.env.Facts.HasVersion(9) {
			h.Project = meta.Project
		}
	}
	return h
}

// holdByFlag follows a PATCH or a creation that sets the flag. The caller gets a hold of its own unless it has one: a maintenance of
// Ferrite's own, or of a project, would otherwise take the flag with it when it ends.
func (s *step) holdByFlag() {
	n, own := s.n, s.ownHold("")
	isOwn := func(h node.Hold) bool {
		return (h.Kind == node.HoldOperator || h.Kind == node.HoldBatch) && h.Project == own.Project
	}
	switch {
	case s.old != nil && s.old.Maintenance:
		if !slices.ContainsFunc(n.Holds(), isOwn) {
			n.AddHold(own)
		}
	case own.Author != "" && n.HeldOnlyBy(node.HoldOperator):
		own.Kind, own.Reason = node.HoldOperator, n.MaintenanceReason
		n.AddHold(own)
	}
}

// protect adds a hold that keeps a machine from harm. It replaces a power failure, because that fault tells clients
// that the whole maintenance ends when the BMC answers.
func (s *step) protect(h node.Hold) {
	s.n.EndHolds(node.HoldPower)
	s.n.AddHold(h)
}

// suspect takes a node out of service because its machine may be in use. Only a person ends that.
func (s *step) suspect(why string) { s.protect(node.Hold{Kind: node.HoldSuspect, Reason: why}) }
