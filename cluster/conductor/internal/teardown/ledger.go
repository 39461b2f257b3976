// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"context"
	"time"
)

// Read returns the record as the local replica has it. The caller must not change it.
func (l *Limiter) Read() *Record {
	r, _ := l.record.Get()
	return r
}

// update commits a change of the record. change may be called several times, and reports whether there is anything to write.
func (l *Limiter) update(ctx context.Context, change func(r *Record, now time.Time) bool) error {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	return l.record.Update(ctx, func(r *Record, _ bool) (bool, error) { return change(r, time.Now().UTC()), nil })
}

// Lift lets teardowns go on, and starts a new count. For a period, allow further machines do not count; that replaces an earlier allowance.
func (l *Limiter) Lift(ctx context.Context, user string, allow int, period time.Duration) error {
	return l.update(ctx, func(r *Record, now time.Time) bool {
		*r = Record{LiftedAt: now, LiftedBy: user}
		if allow > 0 {
			r.Allowed, r.AllowedUntil = allow, now.Add(period)
		}
		return true
	})
}
