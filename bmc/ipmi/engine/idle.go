// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "time"

// Some BMCs expire sessions before the standard's 60 s. If a BMC has dropped its session at two readings in a row (each costs 7 s
// and three lost packets), its idle timeout is assumed to be half the gap between readings, so each reading normally opens its own
// session. After shortTime the engine tries to keep a session again.
const (
	forgotMost = 2
	shortTime  = 4 * time.Hour
)

// idle is how long the BMC's session is taken to be open without traffic.
func (sh *shard) idle(r *record) time.Duration {
	if r.shortTill != 0 && sh.now < int64(r.shortTill)*int64(time.Second) {
		return min(sh.cfg.SessionIdle, time.Duration(r.short)*time.Millisecond)
	}
	return sh.cfg.SessionIdle
}

// missing notes that the session of a reading has got no answer.
func (sh *shard) missing(r *record) {
	if r.cur != nil {
		return
	}
	r.flags |= flagLost
	gap := max(time.Duration(sh.now-r.lastUse)-sh.patience(), tick)
	r.short = uint32(min(gap, sh.cfg.SessionIdle) / 2 / time.Millisecond)
}

// remembers updates the idle estimate after a successful reading: in a kept session, or in a new one after the old one timed out.
func (sh *shard) remembers(r *record) {
	switch {
	case !r.has(flagLost):
		if r.has(flagSteady) {
			r.forgot = 0
		}
	case r.forgot+1 < forgotMost:
		r.forgot++
	default:
		r.flags &^= flagSteady
		r.forgot, r.shortTill = 0, uint32((sh.now+int64(shortTime))/int64(time.Second))
	}
}
