// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"errors"

	"ferrite/node"
)

// Serial opens the serial lines of machines.
type Serial interface {
	// OpenLine returns when the line is open, or says why it is not. It needs a valid permit (S14). The context and the permit
	// cover the opening only. The sink may be called before OpenLine returns; after an error it is not called again.
	// A driver never reopens a line: retries and back-off are up to the caller.
	//
	// A BMC gives its line to one session. If another session has it, force closes that session, which also fences a former
	// owner of the node; without force the error wraps ErrLineTaken.
	OpenLine(ctx context.Context, n *node.Node, p Permit, s LineSink, force bool) (Line, error)
}

// LineQueue is how many typed bytes may wait for one machine.
const LineQueue = 4096

// Line is an open serial line. Its methods never block and never call the sink themselves. Any goroutine may call them, a sink
// included, also after the line has ended.
type Line interface {
	// Write queues a copy of b and returns how many bytes it took: fewer than len(b) if the queue is full, 0 if the line is taken
	// or has ended. The machine gets each byte at most once, in order.
	Write(b []byte) int
	// Break sends a serial break after the bytes that were written before.
	Break()
	// Close releases the line in the background and drops what is still queued. It never affects another session, so it needs
	// no permit. No event reports it; a call of the sink that is already under way may still arrive.
	Close()
}

// GuardedLine is a Line on which not every writer may type.
type GuardedLine interface {
	// Refuses returns why a viewer may not type. A trusted one may where the way leads through the BMC's shell.
	Refuses(trusted bool) error
}

// ErrShell is the refusal of a viewer who is not trusted.
var ErrShell = errors.New("only system admins may type here, because the way leads through the BMC's shell; " +
	"the setting console_type_through_shell allows it to all writers")

// SSHWitness has the rules judge what an SSH server has shown, and returns what the node remembers after the commit.
type SSHWitness func(ctx context.Context, n *node.Node, seen node.SSHSeen) (node.SSHConsole, error)

// LineSink receives what happens on a line, one call at a time and in order. Its methods run on a goroutine that serves many
// lines and must not block.
type LineSink interface {
	// Output delivers what the machine printed. The bytes are valid during the call only.
	Output(b []byte)
	Event(e LineEvent)
}

// LineEventKind says what happened to a line.
type LineEventKind uint8

// Kinds of events.
const (
	// LineGap says that output may be missing at this point. The line stays open.
	LineGap LineEventKind = iota + 1
	// LineTaken says that another session has the line now. The driver keeps watching, and LineLost follows when that session
	// has left. To take the line back earlier, close it and open it with force.
	LineTaken
	// LineLost says that the line has ended and may be opened again. It is the last call of the sink.
	LineLost
	// LineNote has a Reason for the viewers. The line stays open, and a GuardedLine may answer differently from now on.
	LineNote
)

// LineEvent is something other than output that happened on a line.
type LineEvent struct {
	Kind LineEventKind
	// Reason is a phrase for users, such as "the BMC stopped answering". It contains no text from the BMC or the machine.
	Reason string
	// Unconfirmed is how many written bytes may not have reached the machine (LineTaken, LineLost). They are not sent again.
	Unconfirmed int
	// MayLinger says that the BMC may still keep the console for the lost session, so the next opening needs force (LineLost).
	MayLinger bool
}

// ErrLineTaken says that another session of the BMC has the serial line.
var ErrLineTaken = errors.New("another session has the serial console")
