// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
)

// spawn runs a loop that ends with its context.
func (c *core) spawn(name string, run func(context.Context) error) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := run(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, persistence.ErrDamaged) { // the store restarts the process then
			c.log.Error("a part of the conductor has stopped", "part", name, "error", err)
			c.failed <- fmt.Errorf("%s: %w", name, err)
		}
	}()
	c.began(name, func(down context.Context) error {
		cancel()
		select {
		case <-done:
			return nil
		case <-down.Done():
			return fmt.Errorf("%s did not end in time", name)
		}
	})
}

// leading makes a loop that runs only while this conductor leads the log: there is one publisher (N2).
func (c *Conductor) leading(run func(context.Context) error) func(context.Context) error {
	if c.cfg.Cluster == nil {
		return run
	}
	return func(ctx context.Context) error {
		for c.store.AwaitRole(ctx, true) {
			turn, end := context.WithCancel(ctx)
			go func() {
				c.store.AwaitRole(turn, false)
				end()
			}()
			err := run(turn)
			end()
			if err != nil {
				return err
			}
		}
		return nil
	}
}

// startTries is how long startup tolerates a log without a leader.
const startTries = 30 * time.Second

// again retries a read or write of the log during startup, so that an election does not end the process. Each such call checks the
// current state first, so repeating a write of unknown outcome is harmless.
func again(ctx context.Context, do func() error) error {
	for end := time.Now().Add(startTries); ; ctxtime.Sleep(ctx, 50*time.Millisecond) {
		err := do()
		passing := errors.Is(err, persistence.ErrNoQuorum) || errors.Is(err, persistence.ErrUnknown) || errors.As(err, new(*persistence.Conflict))
		if !passing || ctx.Err() != nil || time.Now().After(end) {
			return err
		}
	}
}
