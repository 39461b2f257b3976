// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"time"
)

// Filling a conductor leaves work behind that a fleet does only once. All CPU of a process counts, so that work must be over before
// anything else is measured.

// hireSettled starts a lone conductor that is like one that has had its nodes for long.
func (c *crew) hireSettled(s setup, heft Heft) (*helper, error) {
	s.Kind, c.heft = "conductor", heft
	h, err := c.hire(s)
	if err != nil {
		return nil, err
	}
	if _, err := h.ask(request{Do: "checked"}); err != nil {
		return nil, err
	}
	return h, h.tidy(c.ctx, heft)
}

// tidy does now what a conductor would do in the minutes after it was filled: it collects the garbage, and compacts large records.
func (h *helper) tidy(ctx context.Context, heft Heft) error {
	if heft.Real {
		if err := h.compact(ctx); err != nil {
			return err
		}
	}
	_, err := h.ask(request{Do: "memory"})
	return err
}

const (
	calmShare = 0.1 // of a core; a conductor that uses more has work of its own
	calmTries = 3
)

// calm measures work at a conductor that does nothing else.
type calm struct {
	used     func() (cpu time.Duration, _ error) // by the conductor so far
	window   time.Duration                       // for which it is watched
	patience time.Duration                       // for its own work to end, in all

	waitedFor time.Duration // the CPU of that work
}

// run calls work between two calm windows, and again if the second one is not calm. It returns false if that never succeeds.
func (c *calm) run(ctx context.Context, work func(try int) error) (undisturbed bool, _ error) {
	end := time.Now().Add(c.patience)
	for try := range calmTries {
		before, err := c.watch(ctx)
		for err == nil && !before && time.Now().Before(end) {
			before, err = c.watch(ctx)
		}
		if err != nil {
			return false, err
		}
		if err := work(try); err != nil || !before {
			return false, err
		}
		if after, err := c.watch(ctx); after || err != nil {
			return after, err
		}
	}
	return false, nil
}

// watch reports whether the next window is calm.
func (c *calm) watch(ctx context.Context) (bool, error) {
	before, err := c.used()
	if err == nil {
		err = pause(ctx, c.window)
	}
	if err != nil {
		return false, err
	}
	after, err := c.used()
	if busy := float64(after-before) > calmShare*float64(c.window); busy {
		c.waitedFor += after - before
		return false, err
	}
	return err == nil, err
}
