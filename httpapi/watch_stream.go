// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"context"
	"math/rand/v2"
	"net"
	"runtime/debug"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"ferrite/httpapi/internal/limits"
	"ferrite/httpapi/wire"
	"ferrite/node"
)

const (
	heartbeatEvery = 15 * time.Second // proxies close connections that are silent for 30 or 60 s
	watchLife      = 5 * time.Minute  // a watch ends after one to two of these, so that its credentials are checked again
	farewellTime   = time.Second      // for the last frame of a watch
)

// watchStream is one open watch. Its whole state is a revision: nothing is queued for a client that does not read.
type watchStream struct {
	s         *Server
	topic     *topic
	framing   framing
	requestID string
	greeting  []byte        // the HTTP response header
	at        node.Rev      // the client has every change up to here
	failure   *wire.Refusal // why the watch ends, nil = the client may just resume

	writing sync.Mutex // the reader answers pings
	conn    net.Conn
}

// hijack takes the connection over once the handler has returned, and counts it as a watch of a project, "" = of the system scope.
func (s *Server) hijack(ctx *fasthttp.RequestCtx, project string, serve func(buffered net.Conn)) error {
	if err := s.pacer.join(project); err != nil {
		return err
	}
	// fasthttp silently drops the hijack when the connection breaks first.
	dropped := time.AfterFunc(s.gate.Limits().WriteTimeout+time.Minute, func() { s.pacer.leave(project) })
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(func(buffered net.Conn) {
		if dropped.Stop() {
			defer s.pacer.leave(project)
			serve(buffered)
		}
	})
	return nil
}

func (w *watchStream) serve(buffered net.Conn) {
	defer w.recovered()
	if _, err := w.Write(w.greeting); err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(w.s.life, watchLife+rand.N(watchLife)) //nolint:gosec // spreads reconnects
	defer cancel()
	context.AfterFunc(ctx, func() { time.AfterFunc(farewellTime, func() { _ = w.conn.Close() }) }) // ends a blocked write
	var reader sync.WaitGroup
	reader.Go(func() {
		defer cancel()
		defer w.recovered()
		w.framing.drain(buffered, w)
	})
	defer func() {
		_ = w.conn.Close()
		reader.Wait() // fasthttp reuses the buffer
	}()
	if w.follow(ctx) == nil {
		_, _ = w.Write(w.framing.farewell(w.failure))
	}
}

func (w *watchStream) recovered() {
	if p := recover(); p != nil {
		w.s.cfg.Logger.Error("panic in a watch", "request_id", w.requestID, "panic", p, "stack", string(debug.Stack()))
	}
}

// follow sends messages until the watch ends. An error means that the connection is broken.
func (w *watchStream) follow(ctx context.Context) error {
	heartbeat := time.NewTicker(heartbeatEvery)
	defer heartbeat.Stop()
	due, placement, group := true, uint64(0), w.s.pacer.group()
	for w.failure == nil && ctx.Err() == nil {
		var err error
		switch now := w.s.pacer.now(); {
		case now.leaving:
			return nil
		case now.cutOff:
			w.failure = errCutOff
		case due || now.placement != placement:
			due, placement = false, now.placement
			_, err = w.Write(w.framing.message(w.at, messageJSON(w.at, placement, false, nil)))
		case w.at < now.rev:
			err = w.advance(now.position)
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
func (w *watchStream) advance(now position) error {
	key := messageKey{w.topic.key, w.framing, w.at, now.placement}
	m := w.s.messages.get(key, func() *message { return w.s.encodeMessage(w.topic, w.framing, key.from, now) })
	if m == nil {
		w.failure = errNotHeld(w.at)
		return nil
	}
	c := limits.ConnOf(w.conn)
	if !c.HoldMessage(len(m.frame)) {
		time.Sleep(10 * minPace)
		return nil
	}
	defer c.Release()
	w.at = m.to
	w.writing.Lock()
	defer w.writing.Unlock()
	_, err := w.writeLocked(m.frame[m.file.send(w.conn, m.frame):])
	return err
}

// Write sends whole frames.
func (w *watchStream) Write(frames []byte) (int, error) {
	w.writing.Lock()
	defer w.writing.Unlock()
	return w.writeLocked(frames)
}

func (w *watchStream) writeLocked(frames []byte) (int, error) {
	if len(frames) == 0 {
		return 0, nil
	}
	if err := w.conn.SetWriteDeadline(time.Now().Add(w.s.gate.Limits().WriteTimeout)); err != nil {
		return 0, err
	}
	return w.conn.Write(frames)
}
