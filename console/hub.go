// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/console/stream"
)

const (
	screenBytes  = 4 << 10  // of output that every hub keeps
	backlogBytes = 64 << 10 // that a hub with viewers keeps
	maxMarkers   = 16
)

// hub is one console on its owner.
type hub struct {
	s      *Service
	uuid   string
	epoch  uint64
	seeded chan struct{} // closed when the former owner's screen is in buf
	dirty  atomic.Bool   // the next owner lacks the present screen

	mu      sync.Mutex // guards the rest
	closed  bool
	changed chan struct{} // closed at the next change; nil = nobody waits

	buf        []byte // the newest output
	end        uint64 // offset after buf
	inherited  uint64 // the output before this offset precedes the present claim
	lastOutput time.Time
	markers    []stream.Event
	marked     uint64 // counts all markers

	state   stream.State
	reason  string
	members []*member
	version uint64 // counts changes of state and members

	line      bmc.Line
	sink      *sink  // of the line that is open or opening; nil = none
	claim     string // as last given to Track
	gap       string // the beginning of the marker for the next line; "" = nothing is missing
	force     bool   // the next opening evicts another session
	takesBack bool   // the last loss has set force
	opened    time.Time
	backoff   time.Duration
	retryAt   time.Time

	shortLines int    // that were lost in a row before they were stable
	lastLoss   string // why the last line ended
	listedDown bool   // the node's record says that the line could not be restored
}

// cursor is what a viewer has seen.
type cursor struct {
	At              stream.Position
	Marked, Version uint64
}

// The methods from here to read need h.mu.

func (h *hub) notify() {
	if h.changed != nil {
		close(h.changed)
		h.changed = nil
	}
}

func (h *hub) statusChanged() {
	h.version++
	h.notify()
}

func (h *hub) setState(state stream.State, reason string) {
	if reason = stream.Printable(reason); state != h.state || reason != h.reason {
		h.state, h.reason = state, reason
		h.statusChanged()
	}
}

func (h *hub) position(offset uint64) stream.Position {
	return stream.Position{Epoch: h.epoch, Offset: offset}
}

func tail[T any](s []T, n int) []T { return s[max(0, len(s)-n):] }

// print adds output. The buffer grows to twice its limit before it slides, so each byte moves once on average.
func (h *hub) print(b []byte) {
	limit := screenBytes
	if len(h.members) > 0 {
		limit = backlogBytes
	}
	if len(h.buf)+len(b) > 2*limit {
		h.buf = append(h.buf[:0], tail(h.buf, limit)...)
	}
	h.buf = append(h.buf, b...)
	h.end += uint64(len(b))
	h.lastOutput = time.Now().UTC()
	h.dirty.Store(true)
	h.s.output.Add(uint64(len(b)))
	h.s.recorder.add(h.uuid, stream.Record{Time: h.lastOutput, Data: b})
	h.notify()
}

func marker(format string, args ...any) stream.Event {
	return stream.Event{Type: stream.MarkerEvent, Time: time.Now().UTC(), Text: stream.Printable(fmt.Sprintf(format, args...))}
}

// mark shows a marker to the viewers and records it.
func (h *hub) mark(format string, args ...any) {
	m := marker(format, args...)
	m.Position = h.position(h.end)
	h.markers = append(tail(h.markers, maxMarkers-1), m)
	h.marked++
	h.s.recorder.add(h.uuid, stream.Record{Time: m.Time, Marker: m.Text})
	h.notify()
}

// read returns what is new since c, and advances c.
func (h *hub) read(c *cursor, mode stream.Mode) (events []stream.Event) {
	start, at := h.end-uint64(len(h.buf)), min(c.At.Offset, h.end)
	replay := c.At.Epoch == 0
	if c.At.Epoch != h.epoch {
		*c, at = cursor{}, h.inherited
	}
	if replay {
		at = start
	}
	if c.Version != h.version {
		events = append(events, h.status(mode, at))
	}
	if at < start {
		h.s.skipped.Add(start - at)
		m := marker("skipped %d bytes, because this viewer fell behind", start-at)
		at, m.Position = start, h.position(start)
		events = append(events, m)
	}
	output := func(to uint64) {
		data := bytes.Clone(h.buf[at-start : to-start])
		if replay { // the viewer's terminal would answer old queries, and so type into the machine
			data = (&stream.Filter{Level: stream.Replay}).Append(nil, data)
		}
		for chunk := range slices.Chunk(data, backlogBytes) {
			events = append(events, stream.Event{Type: stream.OutputEvent, Data: chunk})
		}
		at = to
	}
	for _, m := range tail(h.markers, int(min(h.marked-c.Marked, maxMarkers))) {
		if m.Position.Offset >= at {
			output(m.Position.Offset)
			m.InputLost = m.InputLost && !replay // it was not this viewer's input
			events = append(events, m)
		}
	}
	output(h.end)
	if replay && len(h.buf) > 0 { // the filter has changed the count of bytes
		events = append(events, h.status(mode, h.end))
	}
	*c = cursor{h.position(h.end), h.marked, h.version}
	return events
}

// poll waits until the viewer has events, or ctx ends.
func (h *hub) poll(ctx context.Context, who member, c cursor) (reply, error) {
	for wait := h.seeded; ; {
		select {
		case <-wait:
		case <-ctx.Done():
			return reply{Cursor: c}, nil
		}
		var events []stream.Event
		err := h.as(who, func(m *member) error {
			events = h.read(&c, m.Mode)
			if h.changed == nil {
				h.changed = make(chan struct{})
			}
			wait, who = h.changed, *m
			return nil
		})
		if err != nil || len(events) > 0 {
			return reply{Cursor: c, Events: events}, err
		}
	}
}

// tick drops the viewers of dead conductors, frees their backlog, and reports whether the line should be reopened.
func (h *hub) tick(now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.remove(func(m *member) bool { return now.Sub(m.seen) > memberLease })
	if len(h.members) == 0 && cap(h.buf) > 3*screenBytes {
		h.buf = bytes.Clone(tail(h.buf, screenBytes))
	}
	return h.due(now)
}
