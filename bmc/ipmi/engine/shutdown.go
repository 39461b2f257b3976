// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"time"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// Closing a session waits at most closeTries times closeRetry for the BMC; all of a shard's together at most shutdownTime.
const (
	closeRetry   = 250 * time.Millisecond
	closeTries   = 3
	shutdownTime = 900 * time.Millisecond
)

// settle is called when a record has nothing to do: if it has no users, its session is closed, and the record is removed once the
// BMC responds.
func (sh *shard) settle(r *record) {
	if r.flags&(flagReleased|flagAnonymous) == 0 {
		sh.closeWhenIdle(r)
		return
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if r.users > 0 {
		r.flags &^= flagReleased | flagAnonymous
		sh.closeWhenIdle(r)
		return
	}
	left := time.Duration(r.remembered() - sh.now)
	if !r.has(flagReleased) && r.sess != nil {
		left = max(left, sh.idle(r)-time.Duration(sh.now-r.lastUse))
	}
	if left > 0 && r.stage != quarantined { // a refused login is remembered until it may be tried again
		if r.has(flagReleased) {
			sh.closeSession(r)
		}
		sh.wheel.set(r, sh.now, left)
		return
	}
	for i := range sh.inbox { // a call for it is on its way
		if sh.inbox[i].rec == r {
			return
		}
	}
	sh.closeSession(r)
	if left := r.closing.till - sh.now; left > 0 && r.stage != quarantined {
		sh.wheel.set(r, sh.now, time.Duration(left))
		return
	}
	sh.wheel.clear(r)
	sh.removeLocked(r)
	if r.slot != 0 {
		sh.slots[r.slot] = nil
		sh.free = append(sh.free, r.slot)
		r.slot = 0
	}
}

// shutdown fails all waiting requests and closes all sessions.
func (sh *shard) shutdown() {
	sh.shuttingDown, sh.shutdownBy = true, sh.now+int64(shutdownTime)
	sh.mu.Lock()
	all := make([]*record, 0, len(sh.records))
	for _, r := range sh.records {
		all = append(all, r)
		for k := range r.siblings() {
			all = append(all, k)
		}
	}
	sh.mu.Unlock()
	sh.loginQueue, sh.urgentLogins = queue{}, queue{}
	sh.ready = queue{}
	sh.shutdownLines()
	for _, r := range all {
		sh.step(r, sh.shutdownRecord)
	}
}

// shutdownRecord ends a record's work.
func (sh *shard) shutdownRecord(r *record) {
	if c := r.cur; c != nil {
		c.end(outcome{err: ErrClosed, unknown: c.Mutating && c.state.Load() == callSent})
		r.cur = nil
	}
	sh.failAll(r, ErrClosed)
	switch {
	case r.stage == quarantined:
	case r.stage == handshaking && r.hs.Phase == rmcp.PhaseRAKP4:
		r.flags |= flagClosing // an answer may still open a session, which is then closed
		sh.wheel.set(r, sh.now, closeRetry)
	default:
		sh.wheel.clear(r)
		sh.endHandshake(r)
		sh.endProbe(r)
		if r.active() {
			sh.inflight--
		}
		r.stage = idle
		if r.sess != nil {
			r.flags |= flagClosing
			sh.want(r, false)
		}
	}
}

// closeAtShutdown closes the session and waits for the BMC's answer.
func (sh *shard) closeAtShutdown(r *record) {
	if r.sess == nil {
		return
	}
	sh.inflight++
	sh.command(r)
}

// endAtShutdown ends a record at shutdown.
func (sh *shard) endAtShutdown(r *record) {
	sh.wheel.clear(r)
	sh.forget(r)
	sh.endHandshake(r)
	r.stage = idle
	r.flags &^= flagClosing
	sh.inflight--
}

// finished reports whether the shard has nothing more to wait for after shutdown, and closes it.
func (sh *shard) finished() bool {
	if !sh.shuttingDown || sh.now < sh.shutdownBy && (sh.inflight > 0 || sh.ready.head != nil || len(sh.lines) > 0) {
		return false
	}
	sh.mu.Lock()
	sh.closed = true
	rest := sh.inbox
	sh.inbox = nil
	sh.mu.Unlock()
	for i := range rest {
		sh.request(&rest[i])
	}
	sh.socks.close()
	return true
}

// quarantine takes a record out of service after a panic, and fails its waiting requests.
func (sh *shard) quarantine(r *record) {
	active := r.active() || r.cur != nil || r.asking != nil
	sh.wheel.clear(r)
	for _, q := range []*queue{&sh.ready, &sh.loginQueue, &sh.urgentLogins} {
		q.remove(r)
	}
	sh.endHandshake(r)
	sh.endProbe(r)
	r.stage, r.cause, r.heldTill = quarantined, errQuarantined, sh.now+int64(sh.cfg.AuthBackOff)
	sh.forget(r)
	r.closing = closingSession{}
	if c := r.cur; c != nil {
		c.end(outcome{err: errQuarantined, unknown: c.Mutating && c.state.Load() == callSent})
		r.cur = nil
	}
	if active {
		sh.inflight--
	}
	e := sh.failure(r, errQuarantined)
	for _, list := range []**waiter{&r.asking, &r.polls} {
		for *list != nil {
			w := *list
			*list = w.next
			func() {
				defer func() { _ = recover() }() // the sink may panic again
				w.sink.PowerPolled(node.PowerUnknown, e)
			}()
		}
	}
	sh.failAll(r, errQuarantined)
}
