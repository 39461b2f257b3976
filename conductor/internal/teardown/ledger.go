// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package teardown

import (
	"cmp"
	"context"
	"encoding/json"
	"time"
)

// Read returns the record as the local replica has it.
func (l *Limiter) Read() *Record { return decode(l.record.Read()) }

func decode(stored []byte) *Record {
	r := &Record{}
	_ = json.Unmarshal(stored, r) // the store has verified the bytes, if there are any, and a newer version only adds fields
	return r
}

// update commits a change of the record. change may be called several times, and reports whether there is anything to write.
func (l *Limiter) update(ctx context.Context, change func(r *Record, now time.Time) bool) error {
	var errEncode error
	err := l.record.Update(ctx, func(stored []byte) (next []byte) {
		if r := decode(stored); change(r, time.Now().UTC()) {
			next, errEncode = json.Marshal(r)
		}
		return next
	})
	return cmp.Or(err, errEncode)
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
