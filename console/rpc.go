// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"ferrite/console/stream"
)

// rpcPrefix tells console calls from the other calls between conductors, which are JSON objects.
const rpcPrefix = "console1"

// Operations between conductors.
const (
	opPoll    = "poll"
	opCommand = "command"
	opLeave   = "leave"
	opScreen  = "screen"
	opKeep    = "keep"
	opLog     = "log"
	opGrep    = "grep"
	opList    = "list"
)

const (
	pollTime    = 5 * time.Second  // a poll returns after this, even without events
	callTimeout = 30 * time.Second // of any call
)

type request struct {
	Op      string
	Node    string            `json:",omitzero"`
	Member  member            `json:",omitzero"`
	Cursor  cursor            `json:",omitzero"`
	Command stream.Command    `json:",omitzero"`
	Screens map[string]screen `json:",omitzero"`
	Nodes   []string          `json:",omitzero"`
	Query   stream.Query      `json:",omitzero"`
}

type reply struct {
	Refusal   string           `json:",omitzero"`
	Cursor    cursor           `json:",omitzero"`
	Events    []stream.Event   `json:",omitzero"`
	Typed     int              `json:",omitzero"`
	Screen    screen           `json:",omitzero"`
	Records   []stream.Record  `json:",omitzero"`
	Summaries []stream.Summary `json:",omitzero"`
}

var errNoAnswer = errors.New("does not answer") // the request may have been carried out

// call runs a request on a conductor, which may be this one.
func (s *Service) call(ctx context.Context, to string, q request) (r reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	switch to {
	case "":
		return r, errNoHub
	case s.cfg.Name:
		return s.handle(ctx, q)
	}
	body, err := json.Marshal(q)
	if err != nil {
		return r, err
	}
	body, err = s.cfg.Peers.Call(ctx, to, append([]byte(rpcPrefix), body...))
	body, answered := bytes.CutPrefix(body, []byte(rpcPrefix))
	if err != nil || !answered {
		return r, fmt.Errorf("conductor %s %w", to, errNoAnswer)
	}
	if err = json.Unmarshal(body, &r); err == nil && r.Refusal != "" {
		err = errors.New(r.Refusal)
	}
	return r, err
}

// gather calls conductors in parallel. It returns the replies, and the errors by conductor.
func (s *Service) gather(ctx context.Context, requests map[string]request) (replies []reply, failed map[string]error) {
	var mu sync.Mutex
	var calls sync.WaitGroup
	failed = map[string]error{}
	for to, q := range requests {
		calls.Go(func() {
			r, err := s.call(ctx, to, q)
			mu.Lock()
			defer mu.Unlock()
			replies = append(replies, r)
			if err != nil {
				failed[to] = err
			}
		})
	}
	calls.Wait()
	return replies, failed
}

// Serve returns a handler that answers the console calls of other conductors and passes all other calls to next.
func (s *Service) Serve(next func(context.Context, []byte) []byte) func(context.Context, []byte) []byte {
	return func(ctx context.Context, body []byte) []byte {
		body, ours := bytes.CutPrefix(body, []byte(rpcPrefix))
		if !ours {
			return next(ctx, body)
		}
		var q request
		var r reply
		err := json.Unmarshal(body, &q)
		if err == nil {
			r, err = s.handle(ctx, q)
		}
		if err != nil {
			r.Refusal = err.Error()
		}
		body, _ = json.Marshal(r) // the caller reports an empty answer
		return append([]byte(rpcPrefix), body...)
	}
}

var errInternal = errors.New("internal error; see the conductor's log")

func (s *Service) handle(ctx context.Context, q request) (r reply, err error) {
	err = errInternal // stays after a panic
	defer s.recovered()
	switch h := s.hub(q.Node); {
	case ctx.Err() != nil: // input that waited in a paused process must not be typed late
		return r, ctx.Err()
	case q.Op == opKeep:
		s.keepScreens(q.Screens)
		return r, nil
	case q.Op == opLog:
		return s.localLog(ctx, q)
	case q.Op == opGrep:
		return s.grepRecordings(ctx, q)
	case q.Op == opList:
		return s.listHubs(q)
	case q.Op == opScreen && h == nil:
		return reply{Screen: s.keptScreen(q.Node)}, nil
	case h == nil:
		return r, errNoHub
	default:
		return h.handle(ctx, q)
	}
}

func (h *hub) handle(ctx context.Context, q request) (r reply, err error) {
	switch q.Op {
	case opPoll:
		ctx, cancel := context.WithTimeout(ctx, pollTime)
		defer cancel()
		return h.poll(ctx, q.Member, q.Cursor)
	case opCommand:
		r.Typed, err = h.execute(ctx, q.Member, q.Command)
	case opScreen:
		r.Screen = h.screen()
	case opLeave:
		h.mu.Lock()
		defer h.mu.Unlock()
		h.remove(func(m *member) bool { return m.ID == q.Member.ID })
	default:
		err = fmt.Errorf("conductor %s does not know the console operation %q: upgrade it", h.s.cfg.Name, q.Op)
	}
	return r, err
}
