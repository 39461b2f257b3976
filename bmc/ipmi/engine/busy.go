// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// What happens when a BMC says that it is busy. It may say so for good of a single sensor or record, so a query
// gives up the BMC's turn while pausing: a power command or a reading that comes meanwhile goes first. A command that
// changes something keeps its turn (exchange.go), since its permit has just been checked.

const (
	// MostBusy is how often one of many commands that nobody waits for is tried.
	MostBusy = 3
)

// Unheard is a command that got no answer in an open session.
type Unheard struct{ Err error }

// Error is what the last try ended with.
func (u Unheard) Error() string { return u.Err.Error() }

// Unwrap gives that.
func (u Unheard) Unwrap() error { return u.Err }

// Silent reports whether a BMC lives and says nothing to this one command. It has then been asked in two sessions, and outside
// of one in between.
func Silent(err error) bool { var u Unheard; return errors.As(err, &u) }

// pauses reports whether the call keeps the BMC while that is busy, and is sent again.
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
	return e.Rest(ctx, e.cfg.BusyDelay) // else that it was busy says more
}

// Rest leaves a busy BMC alone for a while; false = ctx has ended.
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

// repeat is the same call for another try.
func (c *Call) repeat() *Call {
	return &Call{Request: c.Request, Patient: c.Patient, Known: c.Known, Priv: c.Priv, Slow: c.Slow, By: c.By, Look: c.Look, Spare: c.Spare}
}
