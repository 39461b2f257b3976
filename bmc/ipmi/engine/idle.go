// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "time"

// Some BMCs expire sessions before the standard's 60 s. If a BMC has dropped its session twice in a row (each costs 7 s
// and three lost packets), its idle timeout is assumed to be half of the last pause. It then gets keep-alives sooner,
// or a session for each reading if that is cheaper. After shortTime the engine tries the usual timeout again.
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

// stale reports whether the BMC may have dropped the last session by now.
func (sh *shard) stale(r *record) bool {
	return r.lastUse != 0 && sh.now-r.lastUse > int64(sh.idle(r))
}

// missing notes that the session of a reading or a keep-alive has got no answer.
func (sh *shard) missing(r *record) {
	if r.cur != nil {
		return
	}
	r.flags |= flagLost
	gap := max(time.Duration(sh.now-r.lastUse)-sh.patience(), tick)
	r.short = uint32(min(gap, sh.cfg.SessionIdle) / 2 / time.Millisecond)
}

// remembers updates the idle estimate after a successful reading or a lost keep-alive.
func (sh *shard) remembers(r *record) {
	switch {
	case !r.has(flagLost):
		if r.has(flagSteady) {
			r.forgot = 0
		}
	case r.forgot+1 < forgotMost:
		r.forgot++
	default:
		r.flags |= flagSparse
		r.forgot, r.shortTill = 0, uint32((sh.now+int64(shortTime))/int64(time.Second))
	}
}
