// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"net/netip"
	"sync"
	"time"

	"ferrite/internal/ctxtime"
)

// turnstiles admit the changes of each chassis' blades in order.
type turnstiles struct {
	mu sync.Mutex // guards by, and each turnstile's users
	by map[netip.AddrPort]*turnstile
}

type turnstile struct {
	held  chan struct{} // capacity 1; senders are served in order
	users int
}

// enter returns a BMC's turnstile, and the function that gives it back.
func (ts *turnstiles) enter(a netip.AddrPort) (t *turnstile, leave func()) {
	ts.mu.Lock()
	defer ts.mu.Unlock()
	if ts.by == nil {
		ts.by = map[netip.AddrPort]*turnstile{}
	}
	if t = ts.by[a]; t == nil {
		t = &turnstile{held: make(chan struct{}, 1)}
		ts.by[a] = t
	}
	t.users++
	return t, func() {
		ts.mu.Lock()
		defer ts.mu.Unlock()
		if t.users--; t.users == 0 {
			delete(ts.by, a)
		}
	}
}

// AwaitTurn waits until the BMC is free for the caller's change, after all who have come before. Such a caller uses up neither its permit
// nor its time for retries while the changes of other blades go out MinCommandInterval apart. Each of those holds it up for that
// interval, and for CommandRetryTimeout more at most. The error is that of ctx.
func (e *Engine) AwaitTurn(ctx context.Context, k BMC) error {
	sh, err := e.shard(k.Addr)
	if err != nil {
		return ctx.Err() // the command reports the other one
	}
	t, leave := e.turns.enter(k.Addr)
	select {
	case t.held <- struct{}{}:
	case <-ctx.Done():
		leave()
		return ctx.Err()
	}
	limit, cancel := context.WithTimeout(ctx, e.cfg.CommandRetryTimeout)
	defer cancel()
	sh.awaitPause(limit, k.Addr)
	time.AfterFunc(e.cfg.MinCommandInterval, func() { // by then the change has begun the next pause
		<-t.held
		leave()
	})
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
