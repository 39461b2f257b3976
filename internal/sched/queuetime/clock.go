// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package queuetime

import (
	"context"
	"sync"
	"time"
)

// Longest is for how long the clock of an operation stands still at most (S9).
const Longest = 15 * time.Minute

// Clock runs behind the real time by the time that its work has waited. A nil Clock shows the real time.
type Clock struct {
	most time.Duration

	mu      sync.Mutex    // guards below
	waiters int           // calls of Stop that have not resumed
	since   time.Time     // when that number last changed
	waited  time.Duration // before that
}

// New returns a clock that stands still for a given time at most.
func New(most time.Duration) *Clock { return &Clock{most: most} }

type key struct{}

// Into returns a context that carries the clock.
func (c *Clock) Into(ctx context.Context) context.Context {
	if c == nil {
		return ctx
	}
	return context.WithValue(ctx, key{}, c)
}

// Of returns the clock of a context, or nil.
func Of(ctx context.Context) *Clock {
	c, _ := ctx.Value(key{}).(*Clock)
	return c
}

// Stop holds the clock until resume is called.
func (c *Clock) Stop() (resume func()) {
	if c == nil {
		return func() {}
	}
	c.count(1)
	return func() { c.count(-1) }
}

func (c *Clock) count(waiters int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiters > 0 {
		c.waited += time.Since(c.since)
	}
	c.since = time.Now()
	c.waiters += waiters
}

// Waited returns for how long the clock has stood still.
func (c *Clock) Waited() time.Duration {
	if c == nil {
		return 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.waiters > 0 {
		return min(c.waited+time.Since(c.since), c.most)
	}
	return min(c.waited, c.most)
}

// Now returns the clock's time.
func (c *Clock) Now() time.Time { return time.Now().Add(-c.Waited()) }

// Since returns how far the clock has run from one of its times.
func (c *Clock) Since(t time.Time) time.Duration { return c.Now().Sub(t) }

// WithTimeout is context.WithTimeoutCause by this clock, which the context carries. Its Deadline moves with each wait.
func (c *Clock) WithTimeout(ctx context.Context, d time.Duration, cause error) (context.Context, context.CancelFunc) {
	if c == nil || d <= 0 || ctx.Err() != nil {
		return context.WithTimeoutCause(c.Into(ctx), d, cause)
	}

	const leastPause = 100 * time.Millisecond // a clock may stand just before the end
	inner, cancel := context.WithCancelCause(c.Into(ctx))
	l := &limited{Context: inner, clock: c, end: c.Now().Add(d), done: make(chan struct{})}
	go func() {
		defer close(l.done)
		for left := d; left > 0; left = -c.Since(l.end) {
			select {
			case <-time.After(max(left, min(d, leastPause))):
			case <-inner.Done():
				l.err = inner.Err()
				return
			}
		}
		l.err = context.DeadlineExceeded
		cancel(cause)
	}()
	return l, func() { cancel(nil) }
}

// limited has its own Done and Err, so that neither it nor a derived context reports its end as a cancellation.
type limited struct {
	context.Context
	clock *Clock
	end   time.Time // by that clock
	done  chan struct{}
	err   error // set before done is closed
}

// Done implements context.Context.
func (l *limited) Done() <-chan struct{} { return l.done }

// Err implements context.Context.
func (l *limited) Err() error {
	if l.Context.Err() == nil {
		return nil
	}
	<-l.done
	return l.err
}

// Deadline returns the real time of the end, if there is no further wait.
func (l *limited) Deadline() (time.Time, bool) {
	own := l.end.Add(l.clock.Waited())
	if outer, ok := l.Context.Deadline(); ok && outer.Before(own) {
		return outer, true
	}
	return own, true
}
