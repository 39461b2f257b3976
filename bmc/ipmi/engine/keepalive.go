// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import "time"

// A login and its logout take ten datagrams, and a keep-alive takes two. So up to four keep-alives carry a session from
// one reading to the next. They take no tokens of the rates, because they follow readings that were paced.

// KeptFor is the longest pause between two readings that their session outlasts.
func (c Config) KeptFor() time.Duration { return keptFor(c.SessionIdle) }

// keptFor ends shortly before a fifth keep-alive would be due.
func keptFor(idle time.Duration) time.Duration { return 5*idle - idle/5 }

// nextKeepAlive returns a time shortly before the session expires, and whether a reading may still come to use it.
// The time is rounded, so that one wake-up serves many sessions (ADR 66).
func (sh *shard) nextKeepAlive(r *record) (at int64, pays bool) {
	idle := int64(sh.idle(r))
	beat := max(idle/100, 1)

	at = r.lastUse + idle - 2*beat
	at -= at % beat
	return at, at < r.keepTill && !r.has(flagBrief|flagReleased)
}

// needsKeepAlive reports whether a keep-alive is due, and the BMC is free for it.
func (sh *shard) needsKeepAlive(r *record) bool {
	hasIdleSession := !r.wanted() && r.sess != nil && !sh.stale(r)
	if !hasIdleSession || r.siblingBusy() {
		return false
	}
	if r.bridge != nil {
		if free, _ := r.bridge.seqs.free(sh.now); free < slowNeeds {
			return false
		}
	}

	at, pays := sh.nextKeepAlive(r)
	return pays && at <= sh.now
}

// keepAlive starts a job that asks the BMC itself for its device ID. Any answer will do.
func (sh *shard) keepAlive(r *record) {
	if r.bridge != nil {
		r.bridge.bridgeJob = bridgeJob{}
	}
	sh.startJob(r, flagKeepAlive|flagSparse)
}

// keepAliveLost gives the session up. Only the next reading logs in again, and finds out whether the BMC has failed.
func (sh *shard) keepAliveLost(r *record) {
	sh.missing(r)
	sh.remembers(r)
	sh.closeSession(r)
	sh.endJob(r, outcome{})
}
