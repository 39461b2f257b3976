// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"errors"
	"math"
	"time"

	"ferrite/bmc"
	"ferrite/internal/sched/queuetime"
	"ferrite/node"
)

// endless stands for no limit. It leaves room for sums.
const endless = time.Duration(math.MaxInt64 / 4)

var errOutOfTime = errors.New("no success before the operation's deadline")

// budget is the time of one operation on a BMC, or of one phase of a reboot. It is set when the operation begins, and every level
// below draws on it, so that their limits do not multiply (S9). Only its operation's goroutine uses it.
type budget struct {
	clock *queuetime.Clock
	began time.Time     // by that clock
	retry time.Duration // no retry begins later
	total time.Duration // a request that is still open then is cut off
	tries int           // of the command
	last  error         // of the last try that reached for the BMC

	turn func(context.Context, *node.Node) error // see bmc.Driver.AwaitTurn
}

// newBudget starts the clock: the driver's time for retries, and then wait.
func (o *Op) newBudget(d *bmc.Driver, wait time.Duration) *budget {
	if d.Caps.Retry == 0 {
		return o.unlimited()
	}
	retry := min(d.Caps.Retry, endless)
	return &budget{clock: o.clock, began: o.clock.Now(), retry: retry, total: retry + min(wait, endless), turn: d.AwaitTurn}
}

// unlimited is the budget of work that has a deadline of its own.
func (o *Op) unlimited() *budget {
	return &budget{clock: o.clock, began: o.clock.Now(), retry: endless, total: endless}
}

func (b *budget) left() time.Duration      { return max(b.total-b.clock.Since(b.began), 0) }
func (b *budget) retryLeft() time.Duration { return max(b.retry-b.clock.Since(b.began), 0) }

// context hands the budget to a driver.
func (b *budget) context(parent context.Context) (context.Context, context.CancelFunc) {
	if b.total == endless {
		return b.clock.Into(parent), func() {}
	}
	return b.clock.WithTimeout(bmc.RetryUntil(parent, b.began.Add(b.retry)), b.left(), errOutOfTime)
}

// refund takes time off the clock that was spent waiting for the log, or for a blade's turn. Nothing was sent in it.
func (b *budget) refund(d time.Duration) { b.began = b.began.Add(d) }

// count notes a failed try, and returns the error to report: a try that the deadline ended before it sent anything says less than
// the one before.
func (b *budget) count(err error) error {
	var sent int
	if e, ok := errors.AsType[*bmc.Error](err); ok {
		if sent = e.Tries; e.Unknown {
			sent = max(sent, 1)
		}
	}
	switch {
	case sent == 0 && errors.Is(b.last, bmc.ErrPermit) && b.left() == 0:
		return errOutOfTime
	case sent == 0 && b.last != nil && b.left() == 0:
		return b.last
	case sent == 0 && errors.Is(err, bmc.ErrPermit):
		return err
	}
	b.tries, b.last = b.tries+max(sent, 1), err
	return err
}

// gaveUp is the end of an error's text: the real time and count.
func (b *budget) gaveUp() string {
	if b.total == endless {
		return ""
	}
	return "; " + bmc.GaveUp(b.clock.Since(b.began), b.tries)
}
