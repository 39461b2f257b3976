// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"encoding/binary"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// closingSession is a session that awaits the response to Close Session. That is a command like any other: until its answer is
// there, or closeWait is over, nothing else is asked of the BMC. Shutdown does not wait for that.
type closingSession struct {
	*rmcp.Session
	till int64 // shard time
}

// closeWait is how long the answer to Close Session is waited for before the BMC is asked something else. A BMC that has
// forgotten the session never answers it. Where BMCs are known to be quicker (Timeouts) it is less.
const closeWait = time.Second

// closeSession drops the session and sends Close Session once. Only the BMC's next job waits for the response.
func (sh *shard) closeSession(r *record) {
	s := r.sess
	if s == nil {
		return
	}
	var id [4]byte
	binary.LittleEndian.PutUint32(id[:], s.BMC)
	s.RqSeq = (s.RqSeq + 1) & 0x3f
	sock := sh.socks[r.port]
	n := s.Seal(sock.room(), rmcp.NetApp, rmcp.CmdCloseSession, id[:], sh.iv())
	sock.push(n, r.Addr)
	sh.stats.sent.Add(1)
	sh.forget(r)
	wait := max(closeRetry, min(closeWait, sh.cfg.Timeouts[0]))
	if r.stage == exchanging { // it has been silent for a whole try
		wait = closeRetry
	}
	r.closing = closingSession{s, sh.now + int64(wait)}
}

// closeWhenIdle ends the session of a BMC when it was not used for its idle time, as its BMC is about to do. Where a
// keep-alive pays, it sets the timer for that instead. Where readings have always come sooner, it saves the timer.
func (sh *shard) closeWhenIdle(r *record) {
	readOften := r.has(flagSteady) && !r.has(flagSparse)
	if r.sess == nil || readOften {
		return
	}
	if at, pays := sh.nextKeepAlive(r); pays && at > sh.now {
		sh.wheel.set(r, sh.now, time.Duration(at-sh.now))
		return
	}

	left := int64(sh.idle(r)) - (sh.now - r.lastUse)
	if left <= 0 {
		sh.closeSession(r)
		return
	}
	sh.wheel.set(r, sh.now, time.Duration(left))
}

// closingPacket handles a packet of a closing session: the response to Close Session, or a late one. Neither says anything about
// the next handshake, so it is not counted as invalid and fails is unchanged.
func (sh *shard) closingPacket(r *record, b []byte, h rmcp.Header) rmcp.Reason {
	s := r.closing.Session
	msg, why := s.Open(b, h)
	if why != rmcp.Accepted {
		return why
	}
	p, ok := rmcp.ParseReply(msg, true)
	switch {
	case !ok:
		return rmcp.DropMessage
	case p.NetFn != rmcp.NetApp|1 || p.Cmd != rmcp.CmdCloseSession || p.RqSeq != s.RqSeq:
		return rmcp.DropLate
	}
	r.closing = closingSession{}
	if !sh.shuttingDown {
		sh.sessionClosed(r)
		for k := range r.siblings() {
			sh.sessionClosed(k)
		}
	}
	return rmcp.Accepted
}

// sessionClosed resumes the work that waited for a session to close.
func (sh *shard) sessionClosed(r *record) {
	switch {
	case r.stage == awaitingClose:
		sh.wheel.clear(r)
		sh.step(r, sh.proceed)
	case r.stage == idle && r.flags&(flagReleased|flagAnonymous) != 0:
		sh.want(r, false) // so that the record is removed
	}
}

// stillClosing returns how long the BMC may still be busy closing a session, under any login.
func (sh *shard) stillClosing(r *record) time.Duration {
	till := r.closing.till
	for k := range r.siblings() {
		till = max(till, k.closing.till)
	}
	return time.Duration(till - sh.now)
}
