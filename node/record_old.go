// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "strings"

// Earlier releases have stored some causes only as text, and drop the typed fields when they write a record during an upgrade. This
// file alone reads causes from wording (G3). Its phrases are those of the releases, and stay when the rules reword their texts.

const oldGuardReason = "The BMC has unfinished work: see bmc_task in driver_internal_info. This maintenance ends with that work."

// oldHolds returns the holds that Ironic's fields stand for, in a node in maintenance.
func (n *Node) oldHolds() []Hold {
	first := Hold{Kind: HoldOperator, Reason: n.MaintenanceReason, Fault: n.Fault}
	switch {
	case n.Fault == FaultPower:
		first.Kind = HoldPower
	case n.MaintenanceReason == oldGuardReason:
		first.Kind = HoldGuard
	case n.Fault != "":
		first.Kind = HoldStep
	case n.Suspect:
		first.Kind = HoldSuspect
	}

	if n.Suspect && first.Kind != HoldSuspect {
		return []Hold{first, {Kind: HoldSuspect}}
	}
	return []Hold{first}
}

var oldNotes = []struct {
	kind         NoteKind
	begins, ends string
}{
	{NoteDisabledPort, "The node waits: the card ", "that takes manage and provide."},
	{NoteHeld, "This work is held, because ", "if the machine is not in use."},
	{NoteSuspended, "Power readings are suspended until ", "a power command are tried at once."},
	{NoteUnerased, "The disk ", "for good, set driver_info." + RemovedDiskKey + " to true."}, // ours, after 0.5.0 has written the record
}

// oldErrorNote recognizes the note in a last_error that is not empty.
func (n *Node) oldErrorNote() ErrorNote {
	text := n.LastError
	if text == n.Shared {
		return noteOf(NoteShared, text)
	}
	if other := n.OtherMachine(); other != nil && strings.HasPrefix(text, other.Note) {
		return noteOf(NoteOtherMachine, other.Note)
	}

	for _, note := range oldNotes {
		end := strings.Index(text, note.ends)
		if end >= 0 && strings.HasPrefix(text, note.begins) {
			return noteOf(note.kind, text[:end+len(note.ends)])
		}
	}
	return ErrorNote{Kind: NoNote}
}

// oldLoginFails stands in for ErrorCause, which 0.3.0 lacks.
func (n *Node) oldLoginFails() bool {
	return strings.Contains(n.LastError, "the BMC refused the login")
}

// oldErrorBeforeGuard stands in for GuardWarning, which 0.3.0 lacks.
func (n *Node) oldErrorBeforeGuard() (before string, found bool) {
	before, _, found = strings.Cut(n.LastError, "The BMC of node "+n.UUID+" ")
	return before, found && strings.Contains(n.LastError, "ferrite node release")
}

// oldMarkOfUse stands in for InUseKey, which 0.3.0 lacks. Released clients set the mark in this form too, and the commit adds the key.
func (n *Node) oldMarkOfUse() bool { return strings.HasPrefix(n.RetiredReason, InUsePrefix) }
