// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package stream

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// State is the condition of a serial line.
type State string

// States of a line.
const (
	Disabled State = "disabled"
	Opening  State = "opening"
	Open     State = "open"
	Taken    State = "taken" // by another client of the BMC
	Down     State = "down"  // the owner keeps trying
)

// Mode is what a viewer does on a console.
type Mode string

// Modes of a viewer.
const (
	Read  Mode = "read"
	Write Mode = "write"
	Steal Mode = "steal" // write, and turn all other writers into readers
)

// Valid reports whether m is one of the three modes.
func (m Mode) Valid() bool { return m == Read || m == Write || m == Steal }

// Position names one byte of a console's output. Each owner of a console starts a new epoch.
type Position struct{ Epoch, Offset uint64 }

// String returns EPOCH:OFFSET.
func (p Position) String() string { return fmt.Sprintf("%d:%d", p.Epoch, p.Offset) }

// MarshalText returns EPOCH:OFFSET.
func (p Position) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText reads EPOCH:OFFSET.
func (p *Position) UnmarshalText(text []byte) (err error) {
	epoch, offset, _ := strings.Cut(string(text), ":")
	if p.Epoch, err = strconv.ParseUint(epoch, 10, 64); err == nil {
		p.Offset, err = strconv.ParseUint(offset, 10, 64)
	}
	if err != nil {
		return fmt.Errorf("wanted EPOCH:OFFSET from a status event, found %.60q", text)
	}
	return nil
}

// Types of events.
const (
	OutputEvent = "output" // a binary frame on a WebSocket
	MarkerEvent = "marker"
	StatusEvent = "status"
)

// Event is one message to a viewer.
type Event struct {
	Type     string    `json:"type"`
	Position Position  `json:"position,omitzero"` // of the next byte of output
	Data     []byte    `json:"data,omitempty"`    // output
	Time     time.Time `json:"time,omitzero"`     // marker
	Text     string    `json:"text,omitempty"`    // marker

	// InputLost is set on a marker which says that input was dropped or may not have arrived.
	InputLost bool `json:"input_lost,omitempty"`
	*Status
}

// Status describes a console to one viewer.
type Status struct {
	State       State         `json:"state"`
	Reason      string        `json:"reason,omitempty"`
	Conductor   string        `json:"conductor"`
	Mode        Mode          `json:"mode"`
	MayWrite    bool          `json:"may_write"`
	Viewers     []Participant `json:"viewers"` // the first 32
	ViewerCount int           `json:"viewer_count"`
}

// Participant is a viewer as the other viewers see it.
type Participant struct {
	User string `json:"user"`
	Mode Mode   `json:"mode"`
}

// Types of commands.
const (
	InputCommand  = "input" // a binary frame on a WebSocket
	BreakCommand  = "break"
	ModeCommand   = "mode"
	ReopenCommand = "reopen"
)

// Command is one message from a viewer.
type Command struct {
	Type string `json:"type"`
	Mode Mode   `json:"mode,omitempty"`
	Data []byte `json:"data,omitempty"`
}

// Attachment says who views which console.
type Attachment struct {
	Node     string // UUID
	User     string
	Mode     Mode
	MayWrite bool
	From     Position // zero = start with the recent output
	Creator  string   `json:"-"` // of the API token that User names, for the audit log; "" = it names none
	Trusted  bool     `json:"-"` // the user may type where the way leads through the BMC's shell
}

// Viewer is one connection to a console. It follows the console from owner to owner. One goroutine may call Next while another calls Send.
type Viewer interface {
	// Next waits for events. It fails only when ctx ends.
	Next(ctx context.Context) ([]Event, error)
	// Send delivers a command at most once. After an error the viewer can still be used.
	Send(ctx context.Context, c Command) error
	Close()
}

// SendBuffer is the kernel's buffer for a viewer's socket, in bytes. By default it grows to megabytes, and a slow viewer would see
// minutes of old output instead of skipping ahead.
const SendBuffer = 32 << 10
