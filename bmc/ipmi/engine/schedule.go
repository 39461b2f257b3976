// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

var (
	// ErrClosed is the error of a closed engine.
	ErrClosed      = errors.New("the IPMI engine is shutting down")
	errNoAnswer    = errors.New("no answer")
	errQuarantined = errors.New("our own code failed on this BMC (see the log); it is left alone for a while")
)

// want queues a record that has something to do. Calls go before polls.
func (sh *shard) want(r *record, first bool) {
	if r.stage != idle {
		return
	}
	r.stage = queued
	if first {
		sh.ready.prepend(r)
	} else {
		sh.ready.append(r)
	}
}

// pump starts queued work: as many handshakes as there are tokens, as many commands as the window has room for.
func (sh *shard) pump() {
	sh.reshare()
	sh.logins.fill(sh.now)
	for sh.urgentLogins.head != nil && sh.logins.take(true) {
		sh.step(sh.urgentLogins.pop(), sh.startHandshake)
	}
	for sh.loginQueue.head != nil && sh.outstanding() < sh.window && sh.logins.take(false) {
		sh.step(sh.loginQueue.pop(), sh.startHandshake)
	}
	for sh.ready.head != nil && (sh.outstanding() < sh.window || sh.shuttingDown) {
		r := sh.ready.pop()
		r.stage = idle
		sh.step(r, sh.begin)
	}
}

// step runs do on a record; a panic affects only that record.
func (sh *shard) step(r *record, do func(*record)) {
	sh.at = r
	defer sh.rescue()
	do(r)
}

// begin picks the record's next job: a mutating call whose turn has come, another call, a reading for all waiting polls, or a
// background call.
func (sh *shard) begin(r *record) {
	if r.has(flagClosing) {
		sh.closeAtShutdown(r)
		return
	}
	for _, q := range []**Call{&r.mut, &r.reads, &r.slow} {
		for *q != nil && (*q).gone.Load() {
			*q = (*q).next
		}
	}
	if r.heldTill > sh.now {
		sh.hold(r)
		return
	}
	if r.polls != nil {
		if err := sh.overspent(r); err != nil {
			sh.restPolls(r, err)
		}
	}
	if r.wanted() && r.siblingBusy() {
		r.waitForSibling()
		sh.wheel.set(r, sh.now, siblingPause)
		return
	}
	if sh.needsKeepAlive(r) {
		sh.keepAlive(r)
		return
	}
	if r.bridge != nil {
		sh.beginBridged(r)
		return
	}
	pause := time.Duration(0)
	if r.mut != nil {
		if pause = sh.pause(r); pause <= 0 || r.mut.Follows {
			r.cur, r.mut = r.mut, r.mut.next
		}
	}
	if r.cur == nil && r.reads != nil {
		r.cur, r.reads = r.reads, r.reads.next
	}
	wait := sh.wait(r)
	readsNow := r.polls != nil && wait <= 0
	if r.cur == nil && r.slow != nil && !readsNow {
		if wait > 0 {
			wait = sh.untilPass(r, r.slow, wait)
		}
		if wait <= 0 {
			r.cur, r.slow = r.slow, r.slow.next
		}
	}
	if wait > 0 {
		if pause > 0 {
			wait = min(wait, pause)
		}
		sh.wheel.set(r, sh.now, wait)
		return
	}
	switch {
	case r.cur != nil:
		r.cur.next = nil
		r.cur.held.CompareAndSwap(&errSiblingBusy, nil)
	case r.polls != nil:
		r.asking, r.polls = r.polls, nil
	case pause > 0:
		sh.wheel.set(r, sh.now, pause)
		return
	default:
		sh.settle(r)
		return
	}
	sh.startJob(r, 0)
}

// startJob starts the job that was picked, with the flags that it needs.
func (sh *shard) startJob(r *record, flags flag) {
	r.flags &^= flagFresh | flagPriv | flagProbed | flagDoubt | flagSilent | flagLost | flagRaise | flagKeepAlive
	r.flags |= flags
	if r.cur != nil && r.cur.Anew {
		sh.closeSession(r)
	}
	if r.forBlade() { // as ipmitool does: controllers differ in the level that they want for Send Message
		r.flags |= flagRaise
	}
	sh.inflight++
	sh.stats.inflight.Store(int64(sh.inflight))
	sh.proceed(r)
}

// pause is how long a mutating command must wait for its turn (min_command_interval).
func (sh *shard) pause(r *record) time.Duration {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	return sh.pauseLocked(r.Addr, sh.now)
}

func (sh *shard) pauseLocked(a netip.AddrPort, now int64) time.Duration {
	last, ok := sh.paced[a]
	if !ok {
		return 0
	}
	left := sh.cfg.MinCommandInterval - time.Duration(now-last)
	if left <= 0 {
		delete(sh.paced, a)
	}
	return left
}

// paceFrom notes the end of a mutating command.
func (sh *shard) paceFrom(r *record) {
	if sh.cfg.MinCommandInterval <= 0 {
		return
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if len(sh.paced) > 4096 { // prune BMCs that got no further command
		for a, at := range sh.paced {
			if time.Duration(sh.now-at) > sh.cfg.MinCommandInterval {
				delete(sh.paced, a)
			}
		}
	}
	sh.paced[r.Addr] = sh.now
}

// proceed continues the job: it closes the previous session, opens a new one, then sends the command.
func (sh *shard) proceed(r *record) {
	stale := sh.stale(r)
	if stale {
		r.flags |= flagSparse
		sh.closeSession(r)
	}
	if r.cur == nil && !r.has(flagFresh) {
		rare := r.keepTill != 0 && sh.now > r.keepTill
		switch r.flags &^= flagBrief | flagSteady; {
		case stale && rare:
			r.flags |= flagBrief
		case r.sess != nil:
			r.flags |= flagSteady
		}
	}
	if r.sess != nil {
		sh.command(r)
		return
	}
	probe := sh.doubtful(r)
	if !probe {
		sh.oneSession(r)
	}
	if wait := sh.stillClosing(r); wait > 0 {
		r.stage = awaitingClose
		sh.wheel.set(r, sh.now, sh.within(r.cur, wait))
		return
	}
	awaited, line := r.awaited(), &sh.loginQueue
	if awaited {
		line = &sh.urgentLogins
	}
	switch {
	case probe:
		sh.startProbe(r)
	case line.head == nil && sh.logins.take(awaited):
		sh.startHandshake(r)
	default:
		r.stage = waiting
		line.append(r)
	}
}

// endJob ends the job, a call's with its outcome, and frees the record for the next one.
func (sh *shard) endJob(r *record, o outcome) {
	sh.wheel.clear(r)
	reading := r.cur == nil
	if c := r.cur; c != nil {
		if c.Mutating && c.state.Load() == callSent {
			sh.paceFrom(r)
		}
		if c.Retires && c.state.Load() == callSent {
			r.heldTill, r.cause = sh.now+int64(sh.cfg.AuthBackOff), bmc.ErrNewPassword
		}
		if c.opening != nil && c.lost { // the payload may be active in the record's session
			sh.closeSession(r)
		}
		c.end(o)
		r.cur = nil
	}
	if r.hs != nil {
		sh.endHandshake(r)
	}
	r.stage = idle
	sh.inflight--
	sh.stats.inflight.Store(int64(sh.inflight))
	sh.wakeSiblings(r)
	switch {
	case r.mut != nil || r.reads != nil:
		sh.want(r, true)
	case r.polls != nil || r.slow != nil || sh.shuttingDown:
		sh.want(r, false)
	case r.flags&(flagReleased|flagAnonymous) != 0:
		sh.settle(r)
	case reading && r.has(flagBrief): // the session would be gone before the next reading
		sh.closeSession(r)
	default:
		sh.closeWhenIdle(r)
	}
}

// fail ends the job with an error.
func (sh *shard) fail(r *record, err error) {
	err = r.named(err)
	o := r.failedWith(err)
	if c := r.cur; c != nil {
		o.unknown = c.Mutating && c.state.Load() == callSent && (c.lost || !errors.Is(err, rmcp.ErrAnswered))
	} else {
		sh.answerAll(&r.asking, node.PowerUnknown, sh.failure(r, err))
	}
	sh.endJob(r, o)
}

// failPolls fails all waiting polls.
func (sh *shard) failPolls(r *record, err error) {
	if r.asking == nil && r.polls == nil {
		return
	}
	e := sh.failure(r, err)
	sh.answerAll(&r.asking, node.PowerUnknown, e)
	sh.answerAll(&r.polls, node.PowerUnknown, e)
}

// restPolls fails the waiting polls without contacting the BMC.
func (sh *shard) restPolls(r *record, err error) {
	if r.polls != nil {
		sh.answerAll(&r.polls, node.PowerUnknown, sh.unasked(r, err))
	}
}

// failAll fails all polls and calls that wait for this BMC.
func (sh *shard) failAll(r *record, err error) {
	sh.failPolls(r, err)
	for _, q := range []**Call{&r.mut, &r.reads, &r.slow} {
		for *q != nil {
			c := *q
			*q = c.next
			c.end(r.failedWith(err))
		}
	}
}

// hold serves a record whose BMC is in back-off: polls fail at once; calls wait for their turn unless the login was refused.
func (sh *shard) hold(r *record) {
	sh.restPolls(r, r.cause)
	if denied(r.cause) || mayLock(r.cause) {
		sh.failAll(r, r.cause)
	}
	sh.failHastyReads(r)
	if r.mut != nil || r.reads != nil || r.slow != nil {
		cause := r.cause
		for _, q := range []*Call{r.mut, r.reads, r.slow} {
			for ; q != nil; q = q.next {
				q.held.Store(&cause)
			}
		}
		sh.wheel.set(r, sh.now, time.Duration(r.heldTill-sh.now))
		return
	}
	sh.settle(r)
}

// unanswered is the error of a BMC that sent no valid response.
func (sh *shard) unanswered(r *record, what string) error {
	nonsense := sh.dropped.take(r.Addr)
	switch {
	case nonsense != "": // it sends invalid packets
		r.fails = 0
	case r.fails == 0 || !r.has(flagSilent):
		r.fails++
		r.flags |= flagSilent
	}
	tries := "tries"
	if r.try == 1 {
		tries = "try"
	}
	return fmt.Errorf("%w to %s after %d %s%s", errNoAnswer, what, r.try, tries, nonsense)
}
