// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"errors"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"ferrite/persistence/datadir"
	"ferrite/persistence/state"
)

// Seconds after a start at which the first scrub begins, so that frequent restarts do not prevent all, and after one that could not end.
const (
	firstScrub = 300
	scrubRetry = 60
)

// scrubChunk is how many bytes a scrub reads between two looks at its rate.
const scrubChunk = 256 << 10

// scrubs reads the whole folder at intervals, until the store closes.
func (r *repairs) scrubs(ctx context.Context) {
	s, every := r.s, r.s.cfg.ScrubInterval
	for pause := min(every, firstScrub*s.cfg.second); ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
		began := time.Now()
		err := r.scrub(ctx)
		if pause = max(every-time.Since(began), every/10); err != nil {
			pause = min(pause, scrubRetry*s.cfg.second)
		}
		reported := isDamage(err) || errors.As(err, new(*state.Mismatch))
		interrupted := errors.Is(err, context.Canceled) || s.Stopped() != nil
		if unexpected := err != nil && !reported && !interrupted; unexpected && s.logged.due("scrub") {
			s.log.Warn("the data folder could not be checked for damage, which is tried again", "dir", s.cfg.Dir, "err", err)
		}
	}
}

// paced returns a pace that keeps to the rate of a scrub, and ends with ctx.
func (r *repairs) paced(ctx context.Context) datadir.Pace {
	limit, read := rate.NewLimiter(rate.Limit(r.s.cfg.ScrubRate), scrubChunk), 0
	return func(bytes int) error {
		for read += bytes; read >= scrubChunk; read -= scrubChunk {
			if err := limit.WaitN(ctx, scrubChunk); err != nil {
				return err
			}
		}
		return ctx.Err()
	}
}

// scrub reads everything once, and begins the repair of what is damaged.
func (r *repairs) scrub(ctx context.Context) error {
	pace := r.paced(ctx)
	err := errors.Join(r.renewSmallFiles(), r.found(inLog, r.log.Scrub(pace)), r.found(inSnapshot, r.snaps.Scrub(pace)), r.state.read(ctx, r.scrubState))
	if err == nil {
		r.mu.Lock()
		r.figures.Scrubbed = time.Now()
		r.mu.Unlock()
	}
	return err
}

func (r *repairs) scrubState(ctx context.Context) error {
	c, pace := r.s.compactor, r.paced(ctx)
	c.mu.Lock()
	store := c.store
	c.mu.Unlock()
	if err := store.Scrub(pace); err != nil {
		return err
	}
	m, err := r.s.Measurer()(pace)
	if err == nil {
		err = m.Err()
	}
	return r.noteCopy(err)
}

// stateUse lets the leader's snapshot replace the state without waiting for a scrub of the old one.
type stateUse struct {
	inUse sync.Mutex // is held by the scrub, or during the replacement

	mu     sync.Mutex // guards the fields below
	cancel context.CancelFunc
	wanted bool
}

func (u *stateUse) read(ctx context.Context, scrub func(context.Context) error) error {
	u.inUse.Lock()
	defer u.inUse.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	u.mu.Lock()
	if u.cancel = cancel; u.wanted {
		cancel()
	}
	u.mu.Unlock()
	return scrub(ctx)
}

func (u *stateUse) replace() (done func()) {
	want := func(wanted bool) {
		u.mu.Lock()
		defer u.mu.Unlock()
		if u.wanted = wanted; u.cancel != nil {
			u.cancel()
		}
	}
	want(true)
	u.inUse.Lock()
	want(false)
	return u.inUse.Unlock
}
