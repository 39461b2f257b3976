// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"time"

	"ferrite/internal/errcode"
)

// A restore holds each available node, because its machine may have been deployed since the backup (L6). That is a hold "may be in use"
// like any other, which every release honors. Its author marks it as one that can end without a look at each machine.

const (
	restoreAuthor = "restore"
	restoreReason = `The node was available in the backup, and its machine may have been deployed since. If it is in use, manage and adopt ` +
		`the node. "ferrite node free" frees the machines that are off.`
)

// RestoreHold says whether the hold of a restore can end.
type RestoreHold string

// The values, which selectors show. "" = the node has no such hold.
const (
	RestoreOff     RestoreHold = "off"     // it can: the machine has not been seen running
	RestoreUnread  RestoreHold = "unread"  // the machine has yet to be read
	RestoreRunning RestoreHold = "running" // the machine runs
	RestoreOther   RestoreHold = "other"   // the node has another hold, an instance, another state or another machine
)

func ofRestore(h Hold) bool { return h.Kind == HoldSuspect && h.Author == restoreAuthor }

// HoldAfterRestore adds that hold.
func (n *Node) HoldAfterRestore() {
	n.AddHold(Hold{Kind: HoldSuspect, Reason: restoreReason, Author: restoreAuthor})
}

// HeldByRestore reports whether the node has that hold.
func (n *Node) HeldByRestore() bool { return n.Suspect && slices.ContainsFunc(n.Holds(), ofRestore) }

// AwaitsFreeing reports whether only that hold keeps an idle node out of service. The power sync then reads its machine, and never switches it.
func (n *Node) AwaitsFreeing() bool {
	idle := n.ProvisionState == Available || n.ProvisionState == Manageable
	return idle && n.HeldByRestore() && n.HeldOnlyBy(HoldSuspect)
}

// RestoreHold returns how that hold stands.
func (n *Node) RestoreHold() RestoreHold {
	switch {
	case !n.HeldByRestore():
		return ""
	case !n.Unread && n.ShownPower() == PowerOn && !n.Deployed():
		return RestoreRunning
	case !n.AwaitsFreeing() || n.InstanceUUID != "" || n.WrongMachine():
		return RestoreOther
	case n.Unread:
		return RestoreUnread
	default:
		return RestoreOff
	}
}

// WhyNotFreed completes "The node stays held, because ...", and names the way on; "" = nothing stands in the way.
func (h RestoreHold) WhyNotFreed() string {
	const byHand = `If the machine is in use, manage and adopt the node. Then, or if it is free and clean, end all its maintenance with "ferrite node maintenance off".`
	switch h {
	case RestoreUnread:
		return "its machine has not been read since the restore. Try again after the next power sync. A power request reads it at once, or says why it cannot."
	case RestoreRunning:
		return "its machine runs. " + byHand
	case RestoreOther:
		return `it has an instance, or another obstacle that "ferrite node show" names. ` +
			"If that is a reason for maintenance, free the node when that reason has ended. " + byHand
	default:
		return ""
	}
}

func (n *Node) refusesFreeing(m Msg) error {
	why := n.RestoreHold().WhyNotFreed()
	if why == "" {
		return nil
	}
	return Refuse(m.MsgName(), n, Conflict, "The node stays held, because %s", why).WithCode(errcode.MayBeInUse)
}

// RestoredAtKey is the key of driver_internal_info with the time of the last restore, recovery or doubt. Conductors of every release keep it
// there. It stays until a flow has compared the node's VIFs with Neutron.
const RestoredAtKey = "restored_at"

// NoteRestore stores that time.
func (n *Node) NoteRestore(now time.Time) {
	n.DriverInternalInfo = With(n.DriverInternalInfo, RestoredAtKey, now.UTC().Format(time.RFC3339))
}

// ForgottenWriteEnds returns until when a firmware write may run that began after the backup. It is long ago if the node was not restored.
func (n *Node) ForgottenWriteEnds() time.Time {
	restored, _ := time.Parse(time.RFC3339, Text(n.DriverInternalInfo[RestoredAtKey])) // none = zero
	return restored.Add(seenWriteWait)
}
