// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"math"
	"strings"
)

// Some texts in last_error describe a condition, and are taken back when it ends. The record says which of these notes it has,
// so that no rule depends on their wording (G3).

// NoteKind names such a condition. The numbers are stored.
type NoteKind uint8

// The kinds of notes. A record of 0.5.0 or earlier has 0.
const (
	NoNote           NoteKind = iota + 1 // last_error is an ordinary error
	NoteDisabledPort                     // only a card with a disabled port has asked what to boot
	NoteUnerased                         // D5: a cleaning of 0.9.0 or earlier has missed a disk
	NoteHeld                             // L6: doubt holds the flow
	NoteSuspended                        // power readings pause after a refused login
	NoteShared                           // S15: another node has the same machine
	NoteOtherMachine                     // I3: another machine answers
	NoteWriteWait                        // P12: a power cut waits for a firmware write
	NoteGaveUp                           // the power sync has used up its retries; from cluster version 6 on
	NoteLeftOff                          // P15: RestorePower has skipped the machine
	NoteNotRestored                      // P15: its power-on has failed, or it was skipped in a failed state that no stop has caused
)

// ErrorNote describes the note with which last_error begins. It means nothing while last_error is empty.
type ErrorNote struct {
	Kind   NoteKind
	Length uint16 `json:",omitzero"` // in bytes; other errors may follow
}

func noteOf(kind NoteKind, text string) ErrorNote {
	return ErrorNote{Kind: kind, Length: uint16(min(len(text), math.MaxUint16))}
}

// SetError replaces last_error.
func (n *Node) SetError(kind NoteKind, text string) {
	n.LastError = text
	n.ErrorNote = ErrorNote{Kind: kind}
	if kind != NoNote {
		n.ErrorNote = noteOf(kind, text)
	}
}

// AddError adds a sentence to last_error.
func (n *Node) AddError(text string) {
	switch {
	case n.LastError == "":
		n.SetError(NoNote, text)
	case text != "":
		n.LastError += " " + text
	}
}

// ErrorIs reports whether last_error consists of a note of a kind.
func (n *Node) ErrorIs(kind NoteKind) bool {
	rest, found := n.ErrorAfter(kind)
	return found && rest == ""
}

// ErrorIsNote reports whether last_error consists of a note of any kind.
func (n *Node) ErrorIsNote() bool {
	kind := n.errorNote().Kind
	return kind > NoNote && n.ErrorIs(kind)
}

// HasOwnError reports whether last_error says more than that another node has the same machine.
func (n *Node) HasOwnError() bool { return n.LastError != "" && !n.ErrorIs(NoteShared) }

// ErrorAfter returns last_error without a note of a kind, and whether it has that note.
func (n *Node) ErrorAfter(kind NoteKind) (rest string, found bool) {
	note := n.errorNote()
	if note.Kind != kind {
		return n.LastError, false
	}
	return strings.TrimSpace(n.LastError[note.Length:]), true
}

// DropError clears last_error if it consists of a note of a kind.
func (n *Node) DropError(kind NoteKind) {
	if n.ErrorIs(kind) {
		n.LastError = ""
	}
}

// SettleErrorNote gives an old record its ErrorNote, and removes that of an error that has ended.
func (n *Node) SettleErrorNote() { n.ErrorNote = n.errorNote() }

func (n *Node) errorNote() ErrorNote {
	switch note := n.ErrorNote; {
	case n.LastError == "":
		return ErrorNote{}
	case note.Kind == 0 || int(note.Length) > len(n.LastError):
		return n.oldErrorNote()
	default:
		return note
	}
}

// ErrorBeforeGuard returns the part of last_error that precedes what the guard has added, and whether that is still there.
func (n *Node) ErrorBeforeGuard() (before string, found bool) {
	if n.GuardWarning == "" {
		return n.oldErrorBeforeGuard()
	}
	before, _, found = strings.Cut(n.LastError, n.GuardWarning)
	return before, found
}
