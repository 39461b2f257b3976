// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import "ferrite/node"

const firmwareWrite NoticeKind = "firmware_write"

// CutsPower reports whether the request would take the machine's power, or reset it.
func (l *Loss) CutsPower() bool { return l.cutsPower && l.Refusal == "" }

// NoteWrite warns of a firmware write that the request would cut (P12). shown is what the BMC has just said, if it was asked.
func (l *Loss) NoteWrite(n *node.Node, shown node.WriteSign) {
	const harm = " This request does not wait, and a power cut during a write can destroy the board."

	notice := Notice{Kind: firmwareWrite}
	switch {
	case !l.CutsPower():
		return
	case shown == node.WriteRunning:
		notice.Text = "The BMC shows a running firmware write." + harm
	case n.WaitsForWrite() && !n.Maintenance:
		notice.Text = "An automatic power command waits, because the BMC may be writing firmware." + harm
	case shown == node.WriteUnreadable:
		notice.Text = "The BMC's tasks could not be read in time, so it is not known whether it writes firmware."
	default:
		return
	}
	l.Notices = append(l.Notices, notice)
}
