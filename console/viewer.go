// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"ferrite/console/stream"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

const (
	pollPace    = 8 * time.Millisecond // between two polls, so that a busy line costs a viewer a bounded number of writes
	retryPace   = 200 * time.Millisecond
	inputChunk  = 1024            // bytes in one call: about a second at 9600 baud
	inputAtRisk = 5 * time.Second // younger input may still have been in a lost owner's queue
)

// viewer implements stream.Viewer.
type viewer struct {
	s *Service
	stream.Attachment
	id uint64

	// Only Next uses these.
	cursor  cursor
	polled  time.Time
	waiting string // the state without a hub that was reported last

	mu             sync.Mutex // guards Mode and the fields below
	typed, audited time.Time
}

// Attach connects a viewer, which the caller must close. The console need not be enabled yet.
func (s *Service) Attach(a stream.Attachment) (stream.Viewer, error) {
	if s.viewers.Add(1) > int64(s.cfg.MaxViewers) {
		s.viewers.Add(-1)
		return nil, s.tooManyViewers()
	}
	return &viewer{s: s, Attachment: a, id: rand.Uint64() | 1, cursor: cursor{At: a.From}}, nil
}

func (s *Service) tooManyViewers() error {
	return &node.Error{Kind: node.Unavailable, Text: fmt.Sprintf(
		"Conductor %s has %d console viewers, which is the limit: close one, or raise console_viewers.", s.cfg.Name, s.cfg.MaxViewers)}
}

// Status describes a console without joining its viewers.
func (s *Service) Status(ctx context.Context, a stream.Attachment) (stream.Event, error) {
	events, err := (&viewer{s: s, Attachment: a}).Next(ctx)
	for _, e := range slices.Backward(events) {
		if e.Status != nil {
			return e, nil
		}
	}
	return stream.Event{}, err
}

// Type sends text to a console without joining its viewers.
func (s *Service) Type(ctx context.Context, a stream.Attachment, text []byte) error {
	return (&viewer{s: s, Attachment: a, audited: time.Now()}).Send(ctx, stream.Command{Type: stream.InputCommand, Data: text})
}

var errDisabled = errors.New("the console is disabled")

func (v *viewer) member() member {
	v.mu.Lock()
	defer v.mu.Unlock()
	m := member{ID: v.id, Participant: stream.Participant{User: cmp.Or(v.User, "anonymous"), Mode: stream.Read}}
	m.Trusted = v.Trusted
	if v.MayWrite && v.Mode != stream.Read {
		m.Mode = stream.Write
	}
	return m
}

// ask sends a request to the node's present owner.
func (v *viewer) ask(ctx context.Context, q request) (reply, error) {
	n, ok := v.s.cfg.Node(v.Node)
	if !ok || !n.ConsoleWanted && !n.ConsoleEnabled {
		return reply{}, errDisabled
	}
	if q.Op == opCommand && q.Command.Type != stream.ModeCommand && v.s.pause.recent(time.Now()) {
		return reply{}, fmt.Errorf("conductor %s was paused", v.s.cfg.Name)
	}
	q.Node, q.Member = v.Node, v.member()
	return v.s.call(ctx, v.s.cfg.Peers.Owner(n), q)
}

// Next implements stream.Viewer.
func (v *viewer) Next(ctx context.Context) ([]stream.Event, error) {
	for pace := pollPace; ctxtime.Sleep(ctx, pace-time.Since(v.polled)); {
		r, err := v.ask(ctx, request{Op: opPoll, Cursor: v.cursor})
		v.polled = time.Now()
		switch {
		case ctx.Err() != nil:
		case err == nil && len(r.Events) > 0:
			v.cursor, v.waiting = r.Cursor, ""
			return v.personalize(r.Events), nil
		case err == nil:
			pace = 0
		case err.Error() != v.waiting:
			return v.personalize(v.detached(err)), nil
		default:
			pace = retryPace
		}
	}
	return nil, ctx.Err()
}

// personalize completes each status, and remembers the mode for the next owner.
func (v *viewer) personalize(events []stream.Event) []stream.Event {
	v.mu.Lock()
	defer v.mu.Unlock()
	for _, e := range events {
		if e.Status != nil {
			v.Mode, e.MayWrite = e.Mode, v.MayWrite
		}
	}
	return events
}

// detached describes a console whose hub cannot be reached.
func (v *viewer) detached(why error) []stream.Event {
	v.waiting, v.cursor.Version = why.Error(), 0
	status := &stream.Status{State: stream.Opening, Reason: v.waiting, Mode: v.member().Mode, Viewers: []stream.Participant{}}
	if errors.Is(why, errDisabled) {
		status.State, status.Reason = stream.Disabled, ""
	}
	events := []stream.Event{{Type: stream.StatusEvent, Position: v.cursor.At, Status: status}}
	v.mu.Lock()
	defer v.mu.Unlock()
	if time.Since(v.typed) < inputAtRisk {
		v.typed = time.Time{}
		m := marker("what you typed last may not have arrived; it is not sent again")
		m.InputLost = true
		events = append(events, m)
	}
	return events
}

// Send implements stream.Viewer.
func (v *viewer) Send(ctx context.Context, c stream.Command) error {
	switch {
	case !slices.Contains([]string{stream.InputCommand, stream.BreakCommand, stream.ModeCommand, stream.ReopenCommand}, c.Type):
		return fmt.Errorf("unknown command %.40q: wanted break, mode or reopen", c.Type)
	case c.Type == stream.ModeCommand && !c.Mode.Valid():
		return fmt.Errorf("unknown mode %.40q: wanted read, write or steal", c.Mode)
	case !v.MayWrite && (c.Type != stream.ModeCommand || c.Mode != stream.Read):
		return errors.New("your role may only read this console")
	case c.Type == stream.InputCommand:
		return v.write(ctx, c.Data)
	}
	if _, err := v.ask(ctx, request{Op: opCommand, Command: c}); err != nil {
		return fmt.Errorf("%s failed: %w", cmp.Or(string(c.Mode), c.Type), err)
	}
	return nil
}

func (v *viewer) write(ctx context.Context, b []byte) error {
	left := len(b)
	for chunk := range slices.Chunk(b, inputChunk) {
		r, err := v.ask(ctx, request{Op: opCommand, Command: stream.Command{Type: stream.InputCommand, Data: chunk}})
		if left -= r.Typed; r.Typed > 0 {
			v.audit()
		}
		switch {
		case errors.Is(err, errNoAnswer):
			return fmt.Errorf("input may not have arrived: %w", err)
		case err != nil && left < len(b):
			return fmt.Errorf("the last %d bytes of input were dropped: %w", left, err)
		case err != nil:
			return fmt.Errorf("input was dropped: %w", err)
		}
	}
	return nil
}

// audit logs who types, once a minute. The text is never logged, because it contains passwords.
func (v *viewer) audit() {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.typed = time.Now(); v.typed.Sub(v.audited) > time.Minute {
		v.audited = v.typed
		v.s.audit(v.Attachment, "node", v.Node, "action", "console input")
	}
}

// Close implements stream.Viewer.
func (v *viewer) Close() {
	defer v.s.viewers.Add(-1)
	_, _ = v.ask(v.s.life, request{Op: opLeave}) // otherwise the lease ends it
}

// audit logs what the user of an attachment has done.
func (s *Service) audit(a stream.Attachment, what ...any) {
	line := []any{"user", cmp.Or(a.User, "anonymous")}
	if a.Creator != "" {
		line = append(line, "creator", a.Creator)
	}
	s.cfg.Logger.Info("audit", append(line, what...)...)
}
