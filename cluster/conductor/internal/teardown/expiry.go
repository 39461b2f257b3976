// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"cmp"
	"context"
	"slices"
	"time"
)

const (
	window      = time.Hour // how long a machine counts against the limit
	expiryEvery = 20 * time.Second
)

// Run removes the machines that this conductor has seen in the record for an hour, until ctx ends. It does not go by
// their stored times, which another clock may have written (S11). It also keeps the census of the default limit.
func (l *Limiter) Run(ctx context.Context) error {
	if l.setting == 0 {
		return nil
	}

	var firstSeen map[machine]time.Time
	for {
		firstSeen = l.expire(ctx, firstSeen)
		if l.Auto() {
			l.takeCensus(ctx)
		}

		select {
		case <-ctx.Done():
			return nil
		case <-time.After(expiryEvery):
		}
	}
}

// expire is one round of Run. It returns firstSeen for the next one.
func (l *Limiter) expire(ctx context.Context, firstSeen map[machine]time.Time) map[machine]time.Time {
	ctx, cancel := context.WithTimeout(ctx, expiryEvery)
	defer cancel()

	_ = l.update(ctx, func(r *Record, _ time.Time) bool { // after an error, the next round tries again
		before := len(r.Machines)
		r.Machines = slices.DeleteFunc(r.Machines, func(m machine) bool {
			at, seen := firstSeen[m]
			return seen && time.Since(at) >= window
		})
		return len(r.Machines) < before
	})

	next := map[machine]time.Time{}
	for _, m := range l.Read().Machines {
		next[m] = cmp.Or(firstSeen[m], time.Now())
	}
	return next
}
