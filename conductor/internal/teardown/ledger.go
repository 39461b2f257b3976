// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"ferrite/persistence"
)

// Read returns the record as the local replica has it.
func (l *Limiter) Read() *Record {
	stored, _ := l.store.Get(persistence.TeardownsKey)
	return decode(stored)
}

func decode(stored persistence.Record) *Record {
	r := &Record{}
	if b, ok := stored.Value.([]byte); ok {
		_ = json.Unmarshal(b, r) // the store has verified the bytes, and a newer version only adds fields
	}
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
	key := persistence.TeardownsKey
	for { // a conflict brings the replica up to date
		stored, _ := l.store.Get(key)
		r := decode(stored)
		if !change(r, time.Now().UTC()) {
			return nil
		}
		b, err := json.Marshal(r)
		if err != nil {
			return err
		}
		_, err = l.store.Commit(ctx, persistence.Tx{If: []persistence.Cond{{Key: key, Rev: stored.Rev}}, Put: []persistence.Put{{Key: key, Value: b}}})
		if !errors.As(err, new(*persistence.Conflict)) {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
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
