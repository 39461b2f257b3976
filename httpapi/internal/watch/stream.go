// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package watch

import (
	"context"
	"io"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/internal/socket"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// watchLife bounds a watch: it ends after one to two of these, so that its credentials are checked again.
const watchLife = 5 * time.Minute

// Credentials say how long a watch may go on.
type Credentials struct {
	Expires time.Time            // zero = they do not
	Check   func() *wire.Refusal // returns why the watch must end; it runs before each message, and may be nil
}

// stream is one open watch. Its whole state is a revision: nothing is queued for a client that does not read.
type stream struct {
	hub       *Hub
	conn      *socket.Conn
	topic     *Topic
	framing   framing
	requestID string
	life      time.Duration
	check     func() *wire.Refusal // may be nil
	at        node.Rev             // the client has every change up to here
	failure   *wire.Refusal        // why the watch ends, nil = the client may just resume
}

// Watch streams the changes after a revision to a request's connection, once its handler has returned.
func (h *Hub) Watch(ctx *fasthttp.RequestCtx, conn *socket.Conn, project, requestID string, t *Topic, from node.Rev, c Credentials) error {
	life := watchLife + rand.N(watchLife) // spreads reconnects
	if !c.Expires.IsZero() {
		life = min(life, time.Until(c.Expires))
	}
	w := &stream{life: life, check: c.Check, hub: h, conn: conn, topic: t, framing: eventStream{}, requestID: requestID, at: from}
	if _, _, ok := h.changes(t, from, from); !ok || from > h.cfg.Changes.Applied() { // after a read index, a future revision is of another cluster
		w.failure = errNotHeld(from)
	} else if t.outdates(from) {
		w.failure = errOutdated
	}
	if conn.Chunked {
		w.framing = chunkedStream{}
	}
	if conn.WebSocket { // a browser cannot read the status of a refused WebSocket, so the stream carries its 410
		w.framing = webSocket{}
	} else if w.failure != nil {
		return w.failure
	}
	leave, err := h.Join(project)
	if err == nil {
		conn.Hijack(ctx, leave, w.serve)
	}
	return err
}

func (w *stream) serve(in io.Reader) {
	defer socket.Recover(w.hub.cfg.Logger, "panic in a watch", "request_id", w.requestID)
	ctx, cancel := context.WithTimeout(w.hub.life, w.life)
	defer cancel()
	context.AfterFunc(ctx, func() { time.AfterFunc(socket.FarewellTime, func() { _ = w.conn.Close() }) }) // ends a blocked write
	var reader sync.WaitGroup
	reader.Go(func() {
		defer cancel()
		defer socket.Recover(w.hub.cfg.Logger, "panic in a watch", "request_id", w.requestID)
		w.framing.drain(in, w.conn)
	})
	defer func() {
		_ = w.conn.Close()
		reader.Wait() // fasthttp reuses the buffer
	}()
	if w.follow(ctx) == nil {
		_, _ = w.conn.Write(w.framing.farewell(w.failure))
	}
}

// follow sends messages until the watch ends. An error means that the connection is broken.
func (w *stream) follow(ctx context.Context) error {
	heartbeat := time.NewTicker(socket.HeartbeatEvery)
	defer heartbeat.Stop()
	due, placement, group := true, uint64(0), w.hub.group()
	for w.failure == nil && ctx.Err() == nil {
		var err error
		now := w.hub.now()
		if w.check != nil && !now.CutOff { // after the position was read, so that no change after a revocation is sent
			if w.failure = w.check(); w.failure != nil {
				return nil
			}
		}
		switch {
		case now.Leaving:
			return nil
		case now.CutOff:
			w.failure = ErrCutOff
		case w.topic.outdates(w.at):
			w.failure = errOutdated
		case due || now.Placement != placement:
			due, placement = false, now.Placement
			_, err = w.conn.Write(w.framing.message(w.at, messageJSON(w.at, placement, false, nil)))
		case w.at < now.Rev:
			err = w.advance(now.Position)
		default:
			select {
			case <-now.outdated[group]:
			case <-heartbeat.C:
				due = true
			case <-ctx.Done():
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// advance sends the next message. While it is written it counts against Limits.HeldBytes, like any answer.
func (w *stream) advance(now Position) error {
	key := messageKey{w.topic.Key, w.framing, w.at, now.Placement}
	m := w.hub.messages.get(key, func() *message { return w.hub.encodeMessage(w.topic, w.framing, key.from, now) })
	if m == nil {
		w.failure = errNotHeld(w.at)
		return nil
	}
	c := limits.ConnOf(w.conn.Conn)
	if !c.HoldMessage(len(m.frame.Bytes)) {
		time.Sleep(10 * minPace)
		return nil
	}
	defer c.Release()
	w.at = m.to
	return w.conn.WriteShared(&m.frame)
}
