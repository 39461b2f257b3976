// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// streams publishes with acknowledgements, each message after the one before it was accepted. So a stream gets our events for the
// first time in the order of the log, even with other publishers on it, and even while a publisher that was deposed without
// noticing keeps running beside its successor: neither writes an event before all earlier ones are there (N2).
//
// The stream drops duplicates by id within its duplicate window. Older events are looked up.
type streams struct {
	js    jetstream.JetStream
	space uuid.UUID
	known map[string]jetstream.Stream // by name
	homes map[string]home             // by subject
	heard time.Time                   // when a stream last answered
	trust time.Duration               // after so long without an answer homes are looked up again: another conductor may have published
}

// home is where the messages of a subject go.
type home struct {
	stream string
	last   place // of our last message there; zero = there is none, or a foreign one came after it
}

// usualWindow is a stream's default duplicate window.
const usualWindow = 2 * time.Minute

func newStreams(c *nats.Conn, space uuid.UUID) (*streams, error) {
	js, err := jetstream.New(c)
	if err != nil {
		return nil, err
	}
	return &streams{js: js, space: space, known: map[string]jetstream.Stream{}, homes: map[string]home{}, trust: usualWindow / 2}, nil
}

func (s *streams) publish(ctx context.Context, m *nats.Msg) error {
	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	if time.Since(s.heard) > s.trust {
		clear(s.homes)
	}
	rev, index, err := ParsePlace(m.Header.Get(headerPlace))
	logged := err == nil // else it is sent at most once, so it has no duplicates
	h, ok := s.homes[m.Subject]
	if !ok {
		if h, err = s.find(ctx, m.Subject, logged); err != nil {
			return err
		}
		s.homes[m.Subject] = h
	}
	if logged && !h.last.before(place{rev, index}) {
		return nil
	}
	if err := s.store(ctx, m); err != nil {
		return fmt.Errorf("stream %s: %w", h.stream, err)
	}
	s.heard = time.Now()
	return nil
}

// store waits for the acknowledgement of a message. A forbidden one gets no answer, only an error of the connection.
func (s *streams) store(ctx context.Context, m *nats.Msg) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	s.js.Conn().SetErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { cancel(err) })

	_, err := s.js.PublishMsg(ctx, m)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// find looks up a subject's stream and, for logged events, the position of our last one there.
func (s *streams) find(ctx context.Context, subject string, logged bool) (home, error) {
	name, err := s.js.StreamNameBySubject(ctx, subject)
	if err != nil {
		return home{}, fmt.Errorf("wanted a stream that takes %s: %w: create one, or switch JetStream off", subject, err)
	}
	stream := s.known[name]
	if stream == nil {
		if stream, err = s.js.Stream(ctx, name); err != nil {
			return home{}, fmt.Errorf("stream %s: %w", name, err)
		}
		s.known[name] = stream
		if window := stream.CachedInfo().Config.Duplicates; window > 0 {
			s.trust = min(s.trust, window/2)
		}
	}
	h := home{stream: name}
	s.heard = time.Now()
	if !logged {
		return h, nil
	}
	last, err := stream.GetLastMsgForSubject(ctx, subject)
	switch {
	case err == nil:
		h.last = s.ours(last.Header)
	case !errors.Is(err, jetstream.ErrMsgNotFound): // none yet, expired or deleted: nothing is known
		return home{}, fmt.Errorf("stream %s: its last message on %s: %w", name, subject, err)
	}
	return h, nil
}

// ours returns the position of a message of this cluster, as its id proves; zero for others.
func (s *streams) ours(h nats.Header) place {
	rev, index, err := ParsePlace(h.Get(headerPlace))
	if err != nil || h.Get(headerID) != messageID(s.space, Place(rev, index)) {
		return place{}
	}
	return place{rev, index}
}
