// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import "time"

// Other tools write firmware too. A power cut that nobody has asked for waits while the BMC shows such a write (P12).
// A start by the power sync waits too, and the names here count it as a cut.

// WriteSign is what a BMC shows of firmware writes.
type WriteSign string

// The signs of a write.
const (
	WriteNone       WriteSign = ""
	WriteRunning    WriteSign = "running"
	WriteScheduled  WriteSign = "scheduled"
	WriteUnreadable WriteSign = "unreadable" // the BMC has not listed its tasks
	WriteBooting    WriteSign = "booting"    // there is no task, but the machine's firmware is starting it
)

// GetFirmwareWrite asks the BMC whether it writes firmware. It needs no lock and commits nothing. Reply: FirmwareWrite.
type GetFirmwareWrite struct{}

// MsgName names the message.
func (GetFirmwareWrite) MsgName() string { return "GetFirmwareWrite" }

// Handling says that it only reads.
func (m GetFirmwareWrite) Handling() Handling {
	return Handling{Reads: true, Told: []any{"action", m.MsgName()}}
}

// FirmwareWrite is one look at a BMC's tasks.
type FirmwareWrite struct {
	Sign WriteSign
	Task string // names the task and its state, in the BMC's words

	// Marks has a word for each running task that can be recognized later. The word changes when the task makes progress.
	Marks string
}

// LookedBeforeCut repeats a message whose decision was an UnaskedCut, together with a look at the BMC.
type LookedBeforeCut struct {
	Msg   Msg
	Rev   Rev // of the record when the look began
	Write FirmwareWrite
}

// MsgName names the message.
func (LookedBeforeCut) MsgName() string { return "LookedBeforeCut" }

// How long a cut waits at most. BMCs keep tasks that never end, and jobs that never begin.
const (
	seenWriteWait     = 2 * time.Hour
	possibleWriteWait = 10 * time.Minute // a scheduled write begins early in a boot
)

// WriteWaitKey is the key of driver_internal_info with the WriteWait. Conductors of every release keep it there.
const WriteWaitKey = "firmware_write_wait"

// StaleTasksKey is the key of driver_internal_info with the Marks of the tasks that have outlasted a wait. They cause no second one.
const StaleTasksKey = "stale_firmware_tasks"

// WriteWait is the record of a cut that was put off. It stays until the machine is off, so that a failed cut begins no second wait.
type WriteWait struct {
	Since time.Time
	Seen  bool // a write was seen running
	Over  bool // the cut has been let through
}

// Limit returns how long the wait may last.
func (w WriteWait) Limit() time.Duration {
	if w.Seen {
		return seenWriteWait
	}
	return possibleWriteWait
}

// WriteWait returns the node's wait, if it has one.
func (n *Node) WriteWait() (w WriteWait, found bool) {
	object, found := n.DriverInternalInfo[WriteWaitKey].(map[string]any)
	if !found {
		return w, false
	}
	since, _ := time.Parse(time.RFC3339, Text(object["since"])) // none = long ago
	return WriteWait{Since: since, Seen: object["seen"] == true, Over: object["over"] == true}, true
}

// SetWriteWait stores a wait.
func (n *Node) SetWriteWait(w WriteWait) {
	object := map[string]any{"since": w.Since.UTC().Format(time.RFC3339), "seen": w.Seen, "over": w.Over}
	n.DriverInternalInfo = With(n.DriverInternalInfo, WriteWaitKey, object)
}

// WaitsForWrite reports whether a cut is being put off.
func (n *Node) WaitsForWrite() bool {
	w, found := n.WriteWait()
	return found && !w.Over
}

// SeesOtherWrite reports whether that is due to a write which was seen running, and has not been seen to end.
func (n *Node) SeesOtherWrite() bool {
	w, _ := n.WriteWait()
	return w.Seen && !w.Over
}

// OutwaitedWrite reports whether even a running write no longer holds a cut up.
func (n *Node) OutwaitedWrite(now time.Time) bool {
	w, found := n.WriteWait()
	return found && now.Sub(w.Since) >= seenWriteWait
}
