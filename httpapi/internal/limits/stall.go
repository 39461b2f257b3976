// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"context"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// stallGrace is how long a stopping server waits for a client that takes or sends nothing. The usual timeouts would use up all the
// time of the conductor's shutdown.
const stallGrace = 3 * time.Second

// writePiece is the most that one write sends, so that a slow reader shows its progress.
const writePiece = 512 << 10

// awaitClient marks the start of a read or write, and clientServed its end.
func (c *Conn) awaitClient()  { c.awaiting.Store(int64(time.Since(c.gate.made))) }
func (c *Conn) clientServed() { c.awaiting.Store(0) }

// endStalls breaks off each read or write that goes on for stallGrace, until ctx ends. Requests that wait for the conductor go on.
func (g *Gate) endStalls(ctx context.Context) {
	for pause := stallGrace; ctxtime.Sleep(ctx, pause); pause = stallGrace / 10 {
		g.mu.Lock()
		for c := range g.conns {
			since := time.Duration(c.awaiting.Load())
			if since != 0 && time.Since(g.made)-since >= stallGrace {
				_ = c.SetDeadline(time.Now())
			}
		}
		g.mu.Unlock()
	}
}
