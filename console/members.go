// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"ferrite/bmc"
	"ferrite/console/stream"
	"ferrite/internal/sched/ctxtime"
)

const (
	memberLease  = 90 * time.Second // longer than a viewer may stall, so that a stolen console stays stolen
	shownMembers = 32
	inputTimeout = 10 * time.Second // for a piece of input to find room in the line's queue
)

// member is a viewer as its hub knows it. Every request carries it, so a new owner needs no handshake.
type member struct {
	ID uint64 // 0 = a single request that does not join
	stream.Participant
	Trusted bool `json:",omitzero"` // as in stream.Attachment
	seen    time.Time
}

var (
	errNoHub    = errors.New("waiting for the node's conductor")
	errReadOnly = errors.New("this viewer is read-only")
)

// as runs fn under the hub's lock, after adding the viewer if it is new.
func (h *hub) as(who member, fn func(*member) error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	m := &who
	switch i := slices.IndexFunc(h.members, func(m *member) bool { return m.ID == who.ID }); {
	case h.closed:
		return errNoHub
	case i >= 0:
		m = h.members[i]
	case who.ID == 0:
	case !who.seen.IsZero(): // it has left during its poll
		return errNoHub
	case h.s.members.Load() >= int64(h.s.cfg.MaxViewers):
		return h.s.tooManyViewers()
	default:
		h.s.members.Add(1)
		h.members = append(h.members, m)
		h.statusChanged()
	}
	m.seen = time.Now()
	return fn(m)
}

// remove needs h.mu.
func (h *hub) remove(gone func(*member) bool) {
	before := len(h.members)
	if h.members = slices.DeleteFunc(h.members, gone); len(h.members) < before {
		h.s.members.Add(int64(len(h.members) - before))
		h.statusChanged()
	}
}

// status needs h.mu.
func (h *hub) status(mode stream.Mode, offset uint64) stream.Event {
	shown := make([]stream.Participant, min(len(h.members), shownMembers))
	for i := range shown {
		shown[i] = h.members[i].Participant
	}
	return stream.Event{Type: stream.StatusEvent, Position: h.position(offset), Status: &stream.Status{
		State: h.state, Reason: h.shownReason(), Conductor: h.s.cfg.Name, Mode: mode, Viewers: shown, ViewerCount: len(h.members),
	}}
}

// shownReason says why the line is not open, or why nobody can type on it. It needs h.mu.
func (h *hub) shownReason() string {
	if line, guarded := h.line.(bmc.GuardedLine); guarded {
		if err := line.Refuses(true); err != nil {
			return err.Error()
		}
	}
	return h.reason
}

// execute runs a viewer's command. The viewer's conductor has checked the right to write.
func (h *hub) execute(ctx context.Context, who member, c stream.Command) (typed int, err error) {
	if c.Type == stream.InputCommand {
		return h.write(ctx, who, c.Data)
	}
	defer h.s.cfg.Wake(h.uuid)
	return 0, h.as(who, func(m *member) error {
		switch {
		case c.Type == stream.ModeCommand:
			h.setMode(m, c.Mode)
		case c.Type == stream.ReopenCommand && m.Mode == stream.Write:
			h.reopen(m.User + " reopens the line")
		case h.writable(m) != nil:
			return h.writable(m)
		case c.Type == stream.BreakCommand:
			h.mark("%s sent a break", m.User)
			h.line.Break()
		}
		return nil
	})
}

func (h *hub) setMode(m *member, mode stream.Mode) {
	if mode == stream.Steal {
		for _, other := range h.members {
			other.Mode = stream.Read
		}
		h.mark("%s stole the console; all other viewers are read-only now", m.User)
		if mode = stream.Write; h.state == stream.Taken {
			h.force = true
			h.reopen(m.User + " takes the line back")
		}
	}
	m.Mode = mode
	h.statusChanged()
}

func (h *hub) writable(m *member) error {
	switch {
	case m.Mode != stream.Write:
		return errReadOnly
	case h.state != stream.Open:
		return fmt.Errorf("the line is %s", h.state)
	}
	if line, guarded := h.line.(bmc.GuardedLine); guarded {
		return line.Refuses(m.Trusted)
	}
	return nil
}

// write waits while the line's queue is full, which slows a long paste to the speed of the line.
func (h *hub) write(ctx context.Context, who member, b []byte) (typed int, err error) {
	defer func() { h.s.input.Add(uint64(typed)) }()
	for began := time.Now(); ; {
		err = h.as(who, func(m *member) error {
			if err := h.writable(m); err != nil {
				return err
			}
			typed += h.line.Write(b[typed:])
			return nil
		})
		if err != nil || typed == len(b) {
			return typed, err
		}
		if !ctxtime.Sleep(ctx, 10*time.Millisecond) || time.Since(began) > inputTimeout {
			return typed, errors.New("the machine takes no input")
		}
	}
}
