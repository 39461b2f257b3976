// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"math"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/internal/hostnames"
	"ferrite/bmc/internal/turns"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node/inventory/health"
)

// Protocol is the prefix of error texts.
const Protocol = "IPMI"

// Engine talks to all BMCs. Close it: open sessions would else block slots of the BMCs for a minute.
type Engine struct {
	cfg   Config
	four  []*shard // share the BMCs with an IPv4 address
	seed  maphash.Seed
	names *hostnames.Resolver
	stop  context.CancelFunc // ends the lookups
	turns [64]turns.Queue    // for the changes of blades, by chassis; a queue scans its whole line

	starts startAccount
	share  atomic.Int32 // see Share

	mu     sync.Mutex // guards below
	six    *shard     // serves those with an IPv6 address; made for the first of them
	zoned  *shard     // likewise for link-local addresses, whose zones only the portable socket knows
	closed bool
}

// New opens the sockets and starts the shards.
func New(cfg Config) (*Engine, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.Default())
	e := &Engine{cfg: cfg, seed: maphash.MakeSeed()}
	ctx, stop := context.WithCancel(context.Background())
	e.names, e.stop = hostnames.New(ctx, e.nameConfig()), stop
	e.share.Store(1)
	var err error
	if e.starts, err = noteStart(cfg.StartsFile, time.Now()); err != nil { // no reason not to start
		cfg.Logger.Warn("starts cannot be counted: a process that keeps dying would fill the session tables of its BMCs", "error", err)
	}
	if !e.starts.from.IsZero() {
		cfg.Logger.Warn("this conductor has died again and again: readings open no sessions with BMCs for a while, so that theirs do not run out", "until", e.starts.from.UTC())
	}
	for range cfg.shards() {
		sh, err := e.begin(false, cfg.Portable, cfg.Handshakes/float64(cfg.shards()))
		if err != nil {
			return nil, errors.Join(err, e.Close(context.Background()))
		}
		e.four = append(e.four, sh)
	}
	return e, nil
}

// begin opens a shard's sockets and starts it. plain selects the portable kind.
func (e *Engine) begin(six, plain bool, rate float64) (*shard, error) {
	open := listen
	if plain {
		open = listenPortable
	}
	if e.cfg.Listen != nil {
		open = func(bool, int) (transport, error) { return &portable{udp: e.cfg.Listen()}, nil }
	}
	socks, err := openSockets(func() (transport, error) { return open(six, e.cfg.ReceiveBuffer) })
	if err != nil {
		return nil, err
	}
	sh := newShard(&e.cfg, socks, rate)
	sh.wanted.Store(e.share.Load())
	if six {
		sh.spread = 1
	}
	if !e.starts.from.IsZero() {
		sh.quiet = int64(e.starts.from.Sub(sh.start))
	}
	go sh.loop()
	return sh, nil
}

// Share limits this engine to 1/n of Rate, SubnetRate and Handshakes, for n engines that manage the same BMCs. The initial n is 1;
// smaller values count as 1. Waiting readings are rescheduled at the new rate. Foreground calls are not slowed down.
func (e *Engine) Share(n int) {
	e.share.Store(int32(max(1, min(n, math.MaxInt16))))
	for _, sh := range e.shards() { // a shard being created reads it under mu
		sh.wanted.Store(e.share.Load())
		sh.mu.Lock()
		sh.rouseLocked()
	}
}

// Shared is the n of Share.
func (e *Engine) Shared() int { return int(e.share.Load()) }

// shards returns all shards.
func (e *Engine) shards() []*shard {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.DeleteFunc(append(slices.Clone(e.four), e.six, e.zoned), func(sh *shard) bool { return sh == nil })
}

// Close ends all sessions and waits for the BMCs' answers, a second at most. A caller that still waits for a BMC gets an error.
func (e *Engine) Close(ctx context.Context) error {
	e.stop()
	e.mu.Lock()
	e.closed = true
	e.mu.Unlock()
	for _, sh := range e.shards() {
		sh.mu.Lock()
		select {
		case <-sh.stop: // closed before
		default:
			close(sh.stop)
		}
		sh.rouseLocked()
	}
	for _, sh := range e.shards() {
		select {
		case <-sh.ended:
		case <-ctx.Done():
			return fmt.Errorf("close BMC sessions: %w", ctx.Err())
		}
	}
	if err := e.starts.end(); err != nil {
		e.cfg.Logger.Warn("the end of this process cannot be noted: the next start may open its sessions later", "error", err)
	}
	return nil
}

// shard returns a BMC's shard, chosen by address and port so that its sessions share a goroutine.
func (e *Engine) shard(a netip.AddrPort) (*shard, error) {
	switch {
	case a.Addr().Is4() && len(e.four) == 1:
		return e.four[0], nil
	case a.Addr().Is4():
		return e.four[maphash.Comparable(e.seed, a)%uint64(len(e.four))], nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	own, hasZone := &e.six, a.Addr().Zone() != ""
	if hasZone {
		own = &e.zoned
	}
	if *own == nil && e.closed {
		return nil, ErrClosed
	}
	if *own == nil {
		sh, err := e.begin(true, e.cfg.Portable || hasZone, e.cfg.Handshakes/float64(len(e.four)))
		if err != nil {
			return nil, err
		}
		*own = sh
	}
	return *own, nil
}

// Do runs a call and waits for its outcome, with all tries. name is the command as Ironic words it.
func (e *Engine) Do(ctx context.Context, name string, k BMC, c *Call) ([]byte, error) {
	limit, cancel := e.limited(ctx)
	defer cancel()
	data, err := e.once(limit, name, k, c)
	for try := 1; err != nil && e.later(limit, err, c, try); try++ {
		c = c.repeat()
		data, err = e.once(limit, name, k, c)
	}
	if c.Careful && c.sent.Load() > c.putOffs.Load()+1 {
		bmc.NoteResend(ctx)
	}
	return data, err
}

// limited bounds a command with all its tries. The commands of one operation share that time; one that begins near its end, or later,
// has time for its turn and one try.
func (e *Engine) limited(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := e.cfg.CommandRetryTimeout
	if end, ok := bmc.RetryEnd(ctx); ok {
		limit = min(limit, max(time.Until(end), min(e.cfg.MinCommandInterval, limit)+e.cfg.patience()))
	}
	return context.WithTimeoutCause(ctx, limit, noSuccess(e.cfg.CommandRetryTimeout))
}

// noSuccess is the error of a command that has used up its time. Each command makes one, so it is formatted only when it is shown.
type noSuccess time.Duration

func (d noSuccess) Error() string {
	return fmt.Sprintf("no success within %s (command_retry_timeout)", time.Duration(d))
}

// once is handOver behind Config.Intercept.
func (e *Engine) once(limit context.Context, name string, k BMC, c *Call) ([]byte, error) {
	if e.cfg.Intercept == nil {
		return e.handOver(limit, name, k, c)
	}
	return e.cfg.Intercept(c, func() ([]byte, error) { return e.handOver(limit, name, k, c) })
}

// handOver hands a call to its BMC's shard and waits for the outcome, until limit ends.
func (e *Engine) handOver(limit context.Context, name string, k BMC, c *Call) ([]byte, error) {
	wrap := func(o outcome) error {
		b := &bmc.Error{By: Protocol, Command: name, Address: k.Addr.String(), Unknown: o.unknown, Auth: o.auth, Refused: o.refused, Unasked: o.unasked, Reached: reached(o.err), Later: passes(o.err), Tries: int(c.sent.Load()), Err: o.err}
		if errors.Is(o.err, rmcp.ErrAnswered) {
			b.Cause = health.BadAnswer
		}
		return b
	}
	sh, err := e.shard(k.Addr)
	if err != nil {
		return nil, wrap(outcome{err: err})
	}
	if c.fenced() {
		if err := e.permitted(limit, sh, k, c); err != nil {
			return nil, wrap(outcome{err: err})
		}
	}
	// The shard may send a queued call before the select below notices the context.
	if limit.Err() != nil {
		return nil, wrap(outcome{err: c.late(context.Cause(limit))})
	}
	c.done = make(chan outcome, 1)
	if by, ok := limit.Deadline(); ok {
		c.until = int64(by.Sub(sh.start))
	}
	if end, ok := bmc.RetryEnd(limit); ok {
		c.retryEnd = max(int64(end.Sub(sh.start)), 1)
	}
	sh.mu.Lock()
	if sh.closed {
		sh.mu.Unlock()
		return nil, wrap(outcome{err: ErrClosed})
	}
	if !c.Slow {
		sh.callers.Add(1)
		defer sh.callers.Add(-1)
	}
	sh.inbox = append(sh.inbox, request{rec: sh.recordLocked(k), call: c, via: k.Route})
	sh.rouseLocked()
	select {
	case o := <-c.done:
		if errors.Is(o.err, errWithdrawn) { // the shard noticed the deadline before the context did
			<-limit.Done()
			o.err = c.late(context.Cause(limit))
		}
		if o.err != nil {
			return nil, wrap(o)
		}
		return o.data, nil
	case <-limit.Done():
		c.gone.Store(true)
		unknown := !c.state.CompareAndSwap(callQueued, callAbandoned) && c.Mutating
		return nil, wrap(outcome{err: c.late(context.Cause(limit)), unknown: unknown})
	}
}

// permitted waits for the BMC's turn (min_command_interval) and then makes the expensive check of the permit, right before the
// command is handed over (S9, S10).
func (e *Engine) permitted(ctx context.Context, sh *shard, k BMC, c *Call) error {
	p := c.Permit
	if p == nil {
		return fmt.Errorf("%w: none was given", bmc.ErrPermit)
	}
	if c.Mutating && !c.Follows && !sh.awaitPause(ctx, k.Addr) {
		return context.Cause(ctx)
	}
	if err := p.OK(ctx); err != nil {
		if errors.Is(err, bmc.ErrPermit) {
			return err
		}
		return fmt.Errorf("%w: %w", bmc.ErrPermit, err)
	}
	return nil
}
