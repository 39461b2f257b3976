// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/internal/errcode"
)

// RefusesInBatch returns the refusal of a request that is one of many. It may not bring one reason too many, end the hold
// "may be in use" without saying so, or start a machine under repair by a reboot.
func (n *Node) RefusesInBatch(m Msg) error {
	if m, ok := m.(SetPower); ok && m.Target.IsReboot() {
		return n.refusesReboot(m)
	}
	if m, ok := m.(SetMaintenance); ok && m.On && !m.Suspect {
		return n.refusesReason(m)
	}
	return n.RefusesEnd(m)
}

// RefusesEnd returns the refusal of a request that would end the hold "may be in use" without saying so.
func (n *Node) RefusesEnd(m Msg) error {
	if only, ends := MaintenanceEnd(m); ends {
		return n.refusesEnd(m, only)
	}
	return nil
}

// LeftOffText says why a reboot of several nodes, or by a project, has not started a machine.
const LeftOffText = "The machine is off and in maintenance, so a reboot of several nodes leaves it alone. To start it, request a power-on."

// SparesRepair reports whether the open reboot must leave its machine off if it finds it so. The record cannot tell beforehand, because
// the power sync reads no machine in maintenance.
func (n *Node) SparesRepair() bool { return n.Maintenance && n.Intent.LeavesOff }

func (n *Node) refusesReboot(m SetPower) error {
	if !n.Maintenance || n.PowerState != PowerOff {
		return nil
	}
	return Refuse(m.MsgName(), n, Conflict, LeftOffText).WithCode(errcode.Maintenance)
}

func (n *Node) refusesReason(m SetMaintenance) error {
	given := slices.DeleteFunc(n.Holds(), func(h Hold) bool { return !byPerson(h) })
	repeats := slices.ContainsFunc(given, func(h Hold) bool { return h.Author == m.Author && sameReason(h.Reason, m.Reason) })
	if repeats || len(given) < maxReasons {
		return nil
	}

	texts := make([]string, len(given))
	for i, h := range given {
		texts[i] = fmt.Sprintf("%q", storedReason(h.Reason))
	}
	return Refuse(m.MsgName(), n, Conflict, `The node already has %d reasons for its maintenance, and takes no more. `+
		`End one with "ferrite node maintenance off NODE --reason TEXT". They are: %s.`, len(given), strings.Join(texts, ", "))
}

// refusesEnd spares an active node: its record shows the use, as after an adoption, so nobody can take its machine for a free one.
func (n *Node) refusesEnd(m Msg, only *Reasons) error {
	if only != nil && only.Restore {
		return n.refusesFreeing(m)
	}
	hidesUse := n.Suspect && n.ProvisionState != Active
	if !EndsHoldsUnchecked(m) || !hidesUse {
		return nil
	}
	if kept := n.HoldsAfter(SetMaintenance{Only: only}); indexOfHold(kept, HoldSuspect) >= 0 {
		return nil
	}

	if n.HeldByRestore() {
		return Refuse(m.MsgName(), n, Conflict, "The node stays in maintenance, because its machine may have been deployed since the backup that was restored. "+
			`Adopt it if it is in use. Otherwise run "ferrite node free", choose "Free after a restore" in the dashboard, `+
			`or send {"even_if_in_use": true} with a DELETE of the maintenance.`).WithCode(errcode.MayBeInUse)
	}
	return Refuse(m.MsgName(), n, Conflict, "The node stays in maintenance, because its machine may be in use. Check the machine. "+
		`Then end the maintenance of this node alone, or use "ferrite node maintenance off --even-if-in-use".`).
		WithCode(errcode.MayBeInUse)
}

// MaintenanceEnd reports whether a request ends a maintenance, and which of its holds; nil = all.
func MaintenanceEnd(m Msg) (only *Reasons, ends bool) {
	switch m := m.(type) {
	case SetMaintenance:
		return m.Only, !m.On
	case UpdateNode:
		return m.Only, slices.Contains(m.Changed, "maintenance") && !m.Want.Maintenance
	default:
		return nil, false
	}
}

// EndsHoldsUnchecked reports whether a request ends a maintenance, and does not say that the machine has been checked.
func EndsHoldsUnchecked(m Msg) bool {
	_, ends := MaintenanceEnd(m)
	request, _ := m.(SetMaintenance)
	return ends && !request.EvenIfInUse
}
