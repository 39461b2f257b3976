// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package nova

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/internal/openstack"
	"ferrite/internal/sched/ctxtime"
	"ferrite/notify"
)

const (
	tries    = 3 // of a request, without a Backlog
	patience = 3 // batches that may fail in a row before new updates go straight to the Backlog
)

// Caller is the Bus that leads to Nova. Publish collects, Confirm sends.
type Caller struct {
	cfg   Config
	log   *slog.Logger
	nova  *openstack.Service
	batch []waiting  // owned by the Publisher's goroutine
	mu    sync.Mutex // guards stats
	stats Stats

	awaySince atomic.Pointer[time.Time] // nil = no update waits after a failure
	postponed atomic.Int32              // batches that have failed since Nova last answered
	abandoned abandoned
}

var _ notify.Bus = (*Caller)(nil)

// waiting is a record with the id of its event.
type waiting struct {
	record
	id, node string
}

// Stats are a Caller's figures since it was made.
type Stats struct {
	Sent       uint64 // events that Nova has accepted
	Superseded uint64 // events that were not sent because a newer one of the same server was
	Failed     uint64 // requests to Nova or Keystone that failed
	Dropped    uint64 // events that Nova has refused; without a Backlog, also those whose three tries failed
}

// New returns a caller. It sends nothing.
func New(cfg Config) (*Caller, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	if cfg.Pause == nil {
		cfg.Pause = func(try int) time.Duration {
			base := time.Second << (try - 2)
			return base/2 + rand.N(base)
		}
	}
	service, err := openstack.New(openstack.Compute, cfg.Account)
	if err != nil {
		return nil, err
	}
	return &Caller{cfg: cfg, log: cfg.Logger, nova: service}, nil
}

// Stats returns the counters. It is safe for concurrent use.
func (c *Caller) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stats
}

func (c *Caller) count(f func(*Stats)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f(&c.stats)
}

// Publish keeps a record until Confirm.
func (c *Caller) Publish(_ context.Context, p notify.Packet) (taken bool, err error) {
	w := waiting{id: p.ID, node: p.Node}
	if err := json.Unmarshal(p.Body, &w.record); err != nil || w.Server == "" || w.Tag == "" {
		c.count(func(s *Stats) { s.Dropped++ })
		return false, errors.Join(notify.ErrRefused, errors.New("wanted a record for Nova"), err)
	}
	c.batch = append(c.batch, w)
	return false, nil
}

// Confirm sends the batch to Nova, and puts it into the backlog if that fails. It fails only when ctx ends or the backlog does:
// then nothing counts as sent.
func (c *Caller) Confirm(ctx context.Context) error {
	var direct, behind []waiting
	inTrouble := c.postponed.Load() >= patience // the backlog sets the pace then
	for _, w := range c.batch {
		if inTrouble || c.waits(w.node) { // two requests for one instance could overtake each other
			behind = append(behind, w)
		} else {
			direct = append(direct, w)
		}
	}
	c.batch = c.batch[:0]

	if err := c.postpone(ctx, behind); err != nil || len(direct) == 0 {
		return err
	}

	batch := newest(direct)
	switch err := c.deliver(ctx, batch); {
	case err == nil:
	case ctx.Err() != nil:
		return ctx.Err()
	case c.cfg.Backlog != nil:
		c.postponed.Add(1)
		return c.postpone(ctx, batch)
	default:
		c.lost(batch, err)
	}

	c.count(func(s *Stats) { s.Superseded += uint64(len(direct) - len(batch)) })
	return nil
}

// deliver repeats a failed request only if there is no backlog, because later updates wait meanwhile.
func (c *Caller) deliver(ctx context.Context, batch []waiting) error {
	err := c.try(ctx, batch)
	if c.cfg.Backlog != nil {
		return err
	}

	for try := 2; err != nil && try <= tries; try++ {
		if !ctxtime.Sleep(ctx, c.cfg.Pause(try)) {
			return ctx.Err()
		}
		err = c.try(ctx, batch)
	}
	if err == nil {
		c.caughtUp()
	}
	return err
}

// try makes one request, and counts its outcome. It returns nil once Nova has taken the batch or refused it for good.
func (c *Caller) try(ctx context.Context, batch []waiting) error {
	told, err := c.tell(ctx, batch)
	if err == nil {
		c.answered()
		c.heard(batch, told)
		return nil
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}

	c.count(func(s *Stats) { s.Failed++ })
	switch {
	case refusedByNova(err):
		c.answered()
		c.lost(batch, err)
		return nil
	case c.cfg.Backlog == nil: // nothing is tried for long, or sent later
	case timedOut(err):
		c.abandoned.note(batch)
	}

	if c.awaySince.CompareAndSwap(nil, new(time.Now())) {
		c.log.Warn("power updates wait until Nova answers", "error", err)
	}
	return err
}

// answered lets new updates go to Nova at once again.
func (c *Caller) answered() { c.postponed.Store(0) }

// caughtUp ends an outage. One answer does not, because Nova may fail only for the instances of one cell.
func (c *Caller) caughtUp() {
	if since := c.awaySince.Swap(nil); since != nil {
		c.log.Info("Nova answers again", "after", time.Since(*since).Round(time.Millisecond))
	}
}

// Reset drops the batch; the publisher will resend it.
func (c *Caller) Reset() {
	c.batch = c.batch[:0]
	c.nova.Close()
}

// newest keeps only the last record of each server, in order.
func newest(batch []waiting) []waiting {
	last := make(map[string]int, len(batch))
	for i, w := range batch {
		last[w.Server] = i
	}
	out := make([]waiting, 0, len(last))
	for i, w := range batch {
		if last[w.Server] == i {
			out = append(out, w)
		}
	}
	return out
}

// verdict is Nova's status code for one event.
type verdict struct {
	Server string `json:"server_uuid"`
	Code   int    `json:"code"`
	Status string `json:"status"`
}

// heard counts Nova's response. An event that it does not mention counts as accepted.
func (c *Caller) heard(batch []waiting, told []verdict) {
	code := make(map[string]verdict, len(told))
	for _, v := range told {
		code[v.Server] = v
	}
	for _, w := range batch {
		v := code[w.Server]
		if v.Code >= http.StatusBadRequest {
			c.count(func(s *Stats) { s.Dropped++ })
			c.log.Warn("Nova refused a power update", "node", w.node, "instance", w.Server, "tag", w.Tag, "request_id", w.Request, "code", v.Code, "status", v.Status)
			continue
		}
		c.count(func(s *Stats) { s.Sent++ })
		c.log.Debug("Nova was notified of a power update", "node", w.node, "instance", w.Server, "tag", w.Tag, "request_id", w.Request)
	}
}

// lost counts and logs dropped events.
func (c *Caller) lost(batch []waiting, err error) {
	c.count(func(s *Stats) { s.Dropped += uint64(len(batch)) })
	for _, w := range batch {
		c.log.Warn("Nova was not notified of a power update", "node", w.node, "instance", w.Server, "tag", w.Tag, "request_id", w.Request, "error", err)
	}
}
