// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package logqueue

import (
	"context"
	"log/slog"
)

// auditMessage is the message of every audit line.
const auditMessage = "audit"

// Handler returns a handler that logs through the queue.
func (q *Queue) Handler() slog.Handler {
	return handler{other: q.format(entrance{q, false}), audit: q.format(entrance{q, true})}
}

// entrance is the queue as a writer of one kind of line.
type entrance struct {
	q     *Queue
	audit bool
}

// Write implements io.Writer.
func (e entrance) Write(text []byte) (int, error) {
	e.q.write(text, e.audit)
	return len(text), nil
}

// handler chooses the entrance for each record.
type handler struct{ other, audit slog.Handler }

// Enabled implements slog.Handler.
func (h handler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.other.Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Message == auditMessage {
		return h.audit.Handle(ctx, r)
	}
	return h.other.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.other.WithAttrs(attrs), h.audit.WithAttrs(attrs)}
}

// WithGroup implements slog.Handler.
func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.other.WithGroup(name), h.audit.WithGroup(name)}
}
