// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"hash/maphash"
	"net/netip"
	"time"

	"ferrite/internal/sched/ctxtime"
)

// AwaitTurn waits until the BMC is free for the caller's change, in the order of package turns. Such a caller uses up neither its permit
// nor its time for retries while the changes of other blades go out MinCommandInterval apart. Each of those holds it up for that
// interval, and for CommandRetryTimeout more at most. The error is that of ctx.
func (e *Engine) AwaitTurn(ctx context.Context, k BMC) error {
	sh, err := e.shard(k.Addr)
	if err != nil {
		return ctx.Err() // the command reports the other one
	}
	queue := &e.turns[maphash.Comparable(e.seed, k.Addr)%uint64(len(e.turns))]
	turn, err := queue.Enter(ctx, k.Addr.String())
	if err != nil {
		return ctx.Err()
	}
	limit, cancel := context.WithTimeout(ctx, e.cfg.CommandRetryTimeout)
	defer cancel()
	sh.awaitPause(limit, k.Addr)
	time.AfterFunc(e.cfg.MinCommandInterval, turn.Leave) // by then the change has begun the next pause
	return ctx.Err()
}

// awaitPause waits until MinCommandInterval has passed since the BMC's last change; false = ctx has ended first.
func (sh *shard) awaitPause(ctx context.Context, a netip.AddrPort) bool {
	for {
		sh.mu.Lock()
		left := sh.pauseLocked(a, sh.clock())
		sh.mu.Unlock()
		if left <= 0 {
			return true
		}
		if !ctxtime.Sleep(ctx, left) {
			return false
		}
	}
}
