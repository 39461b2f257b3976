// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sched/ctxtime"
)

// Handling of "busy" responses. A BMC may stay busy forever for one sensor or record, so a query gives up the BMC's turn while
// pausing: a power command or a reading that comes meanwhile goes first. A mutating command keeps its turn (exchange.go), since its
// permit has just been checked.

const (
	// MostBusy is the number of attempts for a background command.
	MostBusy = 3
	// longestBusy is the longest pause, as a multiple of Config.BusyDelay.
	longestBusy = 8
)

// busyPause is the pause after so many "busy" answers to one command.
func (c *Config) busyPause(answers int) time.Duration {
	return bmc.Backoff(c.BusyDelay, longestBusy*c.BusyDelay, answers)
}

// Unheard is the error of a command that got no answer in an open session.
type Unheard struct{ Err error }

// Error returns the error text of the last attempt.
func (u Unheard) Error() string { return u.Err.Error() }

// Unwrap returns the error of the last attempt.
func (u Unheard) Unwrap() error { return u.Err }

// Silent reports whether a BMC is alive but ignores this one command. By then the command was tried in two sessions, with a
// sessionless probe in between.
func Silent(err error) bool { var u Unheard; return errors.As(err, &u) }

// Lasting returns the error of a command that a blade has not answered, without the suggestion that it answers others.
func Lasting(err error) error {
	b, ok := errors.AsType[*bmc.Error](err)
	if u, silent := errors.AsType[Unheard](err); ok && silent {
		b.Err = u.Err
	}
	return err
}

// pauses reports whether the call keeps its turn while the BMC is busy, and is then resent.
func (c *Call) pauses() bool { return c.Mutating && !c.Once && c.Spare == nil }

// later reports whether the call that ended with err is worth another try, and waits until it is time for it.
func (e *Engine) later(ctx context.Context, err error, c *Call, try int) bool {
	if Silent(err) { // the BMC may have forgotten the session
		return try == 1
	}
	if errors.Is(err, bmc.ErrPermit) && c.pauses() { // it has ended in a pause: the next check renews it, and the back-off goes on
		return c.putOffs.Load() > 0 && c.sent.Load() > c.sentBefore && c.state.Load() == callQueued
	}
	var code rmcp.Completion
	if c.Mutating || !errors.As(err, &code) || !code.Busy() {
		return false
	}
	if c.Spare != nil {
		if try == MostBusy || *c.Spare == 0 {
			return false
		}
		*c.Spare--
		return ctxtime.Sleep(ctx, e.cfg.BusyDelay)
	}
	pause := e.cfg.busyPause(try)
	if end, ok := bmc.RetryEnd(ctx); ok && pause > time.Until(end) {
		return false
	}
	return ctxtime.Sleep(ctx, pause) // if ctx ends, "busy" is the more useful error
}

// repeat copies the call for a retry.
func (c *Call) repeat() *Call {
	again := &Call{
		Request: c.Request, Patient: c.Patient, Known: c.Known, Priv: c.Priv, Slow: c.Slow, By: c.By, Look: c.Look, Spare: c.Spare,
		Mutating: c.Mutating, Permit: c.Permit, Once: c.Once, Careful: c.Careful, Follows: c.Follows, sentBefore: c.sent.Load(),
		For: c.For, AsksGUID: c.AsksGUID, Anew: c.Anew, Retires: c.Retires,
	}
	again.sent.Store(again.sentBefore)
	again.putOffs.Store(c.putOffs.Load())
	if c.Mutating {
		again.held.Store(c.held.Load())
	}
	return again
}

// failHastyReads ends the reads that have no time left for retries (bmc.RetryUntil), so that their callers do not take
// the back-off for silence (S21).
func (sh *shard) failHastyReads(r *record) {
	for q := &r.reads; *q != nil; {
		c := *q
		if c.retryEnd == 0 || c.retryEnd > sh.now+int64(sh.cfg.BusyDelay) {
			q = &c.next
			continue
		}
		*q = c.next
		c.end(r.failedWith(r.cause))
	}
}
