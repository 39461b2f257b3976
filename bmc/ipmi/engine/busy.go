// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// Handling of "busy" responses. A BMC may stay busy forever for one sensor or record, so a query gives up the BMC's turn while
// pausing: a power command or a reading that comes meanwhile goes first. A mutating command keeps its turn (exchange.go), since its
// permit has just been checked.

const (
	// MostBusy is the number of attempts for a background command.
	MostBusy = 3
)

// Unheard is the error of a command that got no answer in an open session.
type Unheard struct{ Err error }

// Error returns the error text of the last attempt.
func (u Unheard) Error() string { return u.Err.Error() }

// Unwrap returns the error of the last attempt.
func (u Unheard) Unwrap() error { return u.Err }

// Silent reports whether a BMC is alive but ignores this one command. By then the command was tried in two sessions, with a
// sessionless probe in between.
func Silent(err error) bool { var u Unheard; return errors.As(err, &u) }

// pauses reports whether the call keeps its turn while the BMC is busy, and is then resent.
func (c *Call) pauses() bool { return c.Mutating && !c.Once && c.Spare == nil }

// later reports whether the call that ended with err is worth another try, and waits until it is time for it.
func (e *Engine) later(ctx context.Context, err error, c *Call, try int) bool {
	if Silent(err) { // the BMC may have forgotten the session
		return try == 1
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
	}
	return e.Rest(ctx, e.cfg.BusyDelay) // if ctx ends, "busy" is the more useful error
}

// Rest backs off from a busy BMC for d; false = ctx has ended.
func (e *Engine) Rest(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}

// repeat copies the call for a retry.
func (c *Call) repeat() *Call {
	return &Call{Request: c.Request, Patient: c.Patient, Known: c.Known, Priv: c.Priv, Slow: c.Slow, By: c.By, Look: c.Look, Spare: c.Spare}
}
