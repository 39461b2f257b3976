// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"

	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
)

// Publishers by the name of their cursor.
const (
	natsCursor = "nats"
	novaCursor = "nova"
)

// enter creates a publisher's cursor at from before anything is published, so that a faster publisher does not get its pending events
// trimmed (N3).
func enter(ctx context.Context, s persistence.Store, name string, from node.Rev) error {
	if _, ok := s.Get(persistence.Key{Kind: persistence.KindCursor, ID: name}); ok {
		return nil
	}
	if err := s.SetCursor(ctx, name, from, 0); err != nil { // one that another conductor made meanwhile stays
		return fmt.Errorf("the cursor of publisher %s: %w", name, err)
	}
	return nil
}

// leave deletes the cursor of a publisher that no longer runs, so that no events are kept for it.
func leave(ctx context.Context, s persistence.Store, name string) error {
	key := persistence.Key{Kind: persistence.KindCursor, ID: name}
	r, ok := s.Get(key)
	if !ok {
		return nil
	}
	_, err := s.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: key, Rev: r.Rev}}, Del: []persistence.Key{key}})
	if err != nil {
		return fmt.Errorf("the cursor of publisher %s: %w", name, err)
	}
	return nil
}

// storedNotifications is the outbox as the API shows it.
type storedNotifications struct {
	store   persistence.Store
	encoder *liveEncoder
}

// Level returns the current notification_level.
func (s storedNotifications) Level() string { return s.encoder.inner.Load().Level }

// Applied is the newest revision in the local replica.
func (s storedNotifications) Applied() node.Rev { return s.store.Applied() }

// Kept returns NATS's events at or after a position, without waiting for more.
func (s storedNotifications) Kept(rev node.Rev, index, limit int) ([]notify.Packet, error) {
	now, cancel := context.WithCancel(context.Background())
	cancel() // return the available events without blocking
	var out []notify.Packet
	cluster := knownIdentity(s.store)
	for after := index - 1; ; {
		events, err := s.store.Outbox(now, rev, after, limit)
		if errors.Is(err, context.Canceled) {
			return out, nil
		}
		if err != nil || len(events) == 0 {
			return out, err
		}
		for _, e := range events {
			rev, after = e.Rev, e.Index
			if notify.Internal(e.Subject) || len(out) == limit {
				continue
			}
			out = append(out, notify.Seal(cluster, outgoing(e)))
		}
		if len(out) == limit {
			return out, nil
		}
	}
}

// outgoing converts an event to package notify's type.
func outgoing(e persistence.Outgoing) notify.Outgoing {
	return notify.Outgoing{Rev: e.Rev, Index: e.Index, Message: notify.Message{Subject: e.Subject, Node: e.Node, Body: e.Body}}
}
