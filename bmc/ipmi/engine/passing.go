// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "time"

// Where the rates are too low, every BMC always has a reading waiting, which takes each of its turns. So background
// calls may pass a long queue, with a small part of the rate.
const (
	passingPart = 10
	longQueue   = time.Second
)

// nextPass returns when the next background call may pass.
func (b *bucket) nextPass(now int64) int64 {
	if b == nil {
		return now
	}
	return max(b.lane, now)
}

// reservePass takes that turn. Its token delays the readings that queue from now on.
func (b *bucket) reservePass(now int64) {
	if b != nil {
		b.lane = b.nextPass(now) + passingPart*b.step
		b.take(now)
	}
}

// untilPass shortens a record's wait for the rates to the time until its background call may pass; 0 = it may now.
func (sh *shard) untilPass(r *record, c *Call, wait time.Duration) time.Duration {
	if c.passesAt == 0 {
		at := max(sh.all.nextPass(sh.now), r.net.nextPass(sh.now))
		if time.Duration(r.turn-at) < longQueue { // this also bounds the reservations
			return wait
		}
		c.passesAt = at
		sh.all.reservePass(sh.now)
		r.net.reservePass(sh.now)
	}
	if c.passesAt > sh.now {
		return min(wait, time.Duration(c.passesAt-sh.now))
	}

	c.passesAt = 0 // a blade's call may queue again
	return 0
}
