// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package retry

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"ferrite/client"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
)

// Loop says how a call is repeated.
type Loop struct {
	Pause time.Duration // between two calls
	Limit time.Duration // from the first failure

	// Advice replaces client.RetryOf, if it is set. afterUnknown says that an earlier call may have been carried out.
	Advice func(err error, afterUnknown bool) string
	// GaveUp, if it is set, records that a loop has reached its limit. The others that share it then repeat nothing.
	GaveUp *atomic.Bool
}

// Do repeats a call while that can help. After an unknown outcome it repeats only an idempotent call.
func (l Loop) Do(ctx context.Context, idempotent bool, call func() error) error {
	var first time.Time
	var unknown error
	for {
		began := time.Now()
		err := call()
		if err == nil {
			return nil
		}
		switch advice := l.advice(err, unknown != nil); {
		case advice == errcode.Later:
		case advice == errcode.IfIdempotent && idempotent:
			unknown = err
		case unknown != nil && client.Status(err) == 0:
			return unknown
		default:
			return err
		}
		if first.IsZero() || time.Since(began) > 2*l.Limit { // a long wait can meet a second outage
			first = time.Now()
		}
		if l.givesUp(first) || !ctxtime.Sleep(ctx, l.Pause) {
			return cmp.Or(unknown, err)
		}
	}
}

func (l Loop) advice(err error, afterUnknown bool) string {
	if l.Advice == nil {
		return client.RetryOf(err)
	}
	return l.Advice(err, afterUnknown)
}

func (l Loop) givesUp(first time.Time) bool {
	late := time.Since(first) > l.Limit
	if l.GaveUp == nil {
		return late
	}
	if late {
		l.GaveUp.Store(true)
	}
	return l.GaveUp.Load()
}
