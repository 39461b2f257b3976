// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"net/netip"
	"sync"
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// spareHandshakes holds ended handshakes, wiped. After a takeover every BMC needs one, and the collector's work grows with the
// bytes that are allocated.
var spareHandshakes = sync.Pool{New: func() any { return new(rmcp.Handshake) }}

// startHandshake begins a login.
func (sh *shard) startHandshake(r *record) {
	sh.inheritSuite(r)
	sh.newHandshake(r)
	sh.greet(r)
}

// newHandshake prepares Open Session.
func (sh *shard) newHandshake(r *record) {
	who := r.Login.Value()
	s := fixedSuite(who)
	if s == nil {
		s = sh.order[min(int(r.suite), len(sh.order)-1)]
	}
	var before uint32
	var tag byte
	if r.hs != nil {
		before, tag = r.hs.Own, r.hs.Tag
	}
	h, _ := spareHandshakes.Get().(*rmcp.Handshake) // it holds nothing else
	*h = rmcp.Handshake{Suite: s, Login: who, Own: sh.newID(r, before), Console: [16]byte(sh.iv())}
	h.Begin(rmcp.NextTag(tag))
	r.hs, r.stage = h, handshaking
	sh.handshakes[r.Addr] = r
	sh.stats.handshakes.Add(1)
}

// sendHandshake sends the handshake message that awaits its answer. A copy of RAKP 1 or 3 must not follow a message that is only slow: a
// BMC may count each as a failed login, and OpenBMC makes a new random number for each RAKP 1, and other keys for each RAKP 3. So these
// wait as long for their answer as all tries of another message together, and only the answer to the latest copy counts.
func (sh *shard) sendHandshake(r *record, first bool) {
	if first {
		r.try = 0
	} else {
		sh.stats.retransmits.Add(1)
	}
	sock := sh.socks[r.port]
	n := copy(sock.room(), r.hs.Packet[:r.hs.Size])
	sock.push(n, r.Addr)
	sh.stats.sent.Add(1)
	wait := sh.cfg.Timeouts[min(int(r.try), len(sh.cfg.Timeouts)-1)]
	if r.hs.Phase != rmcp.PhaseOpen {
		wait = sh.patience()
	}
	r.try++
	sh.wheel.set(r, sh.now, sh.within(r.cur, sh.jittered(wait)))
}

func (sh *shard) handshakeTimer(r *record) {
	switch {
	case sh.shuttingDown: // one last moment for an answer that would open a session
		sh.endAtShutdown(r)
	case r.cur != nil && sh.over(r.cur):
		sh.endHandshake(r)
		sh.endJob(r, withdrawn(r.cur))
	case r.has(flagGreeting):
		sh.endGreeting(r, ungreetedPort)
	case r.hs.Phase == rmcp.PhaseOpen && int(r.try) < sh.tries(r):
		sh.sendHandshake(r, false)
	case sh.muted(r):
		sh.handshakeFailed(r, errMute)
	case sh.resends(r):
		r.hs.Retag()
		sh.sendHandshake(r, false)
	default:
		sh.handshakeUnanswered(r)
	}
}

// resends reports whether RAKP 1 or 3 is sent again. A BMC may count a login that is given up, so that comes last.
func (sh *shard) resends(r *record) bool {
	return r.hs.Phase != rmcp.PhaseOpen && r.hs.Tagged && int(r.try) < sh.tries(r) && !sh.lastLogin(r)
}

// handshakeUnanswered gives a login up, and begins another if the job may.
func (sh *shard) handshakeUnanswered(r *record) {
	heard, err := r.hs.Phase != rmcp.PhaseOpen, sh.unanswered(r, r.hs.Phase.String())
	if !heard && sh.guesses(r) { // some BMCs are silent on a suite they do not know
		sh.skipSuite(r)
	}
	if sh.lastLogin(r) || !sh.retry(r, err, heard || r.fails == 0) {
		sh.handshakeFailed(r, err)
	}
}

// awaitsHandshakeMessage reports whether a login is under way, and past its greeting.
func (r *record) awaitsHandshakeMessage() bool {
	return r.hs != nil && r.stage == handshaking && !r.has(flagGreeting)
}

// handshakePacket accepts a handshake message only from the right BMC, for the session that is being opened, in order.
func (sh *shard) handshakePacket(h rmcp.Header, from netip.AddrPort) rmcp.Reason {
	if h.Encrypted || h.Authentic || h.Kind != rmcp.PayloadOpenResponse && h.Kind != rmcp.PayloadRAKP2 && h.Kind != rmcp.PayloadRAKP4 {
		return rmcp.DropType
	}
	var r *record
	switch id := rmcp.OwnID(h.Payload); {
	case id != 0:
		r = sh.bySession(id)
	case len(h.Payload) < 2:
		return rmcp.DropShort
	case h.Payload[1] != 0: // a refusal without session id, as OpenBMC and OpenIPMI send
		r = sh.handshakes[from]
	}
	if r == nil || !r.awaitsHandshakeMessage() {
		return rmcp.DropHandshake
	}
	if from != r.Addr {
		return rmcp.DropSource
	}
	if r.hs.Phase != rmcp.PhaseOpen && sh.arrival != r.port {
		return rmcp.DropHandshake
	}
	sh.at = r
	answersCopy := r.try > 1 && r.hs.Phase != rmcp.PhaseOpen
	s, err := r.hs.Receive(h.Kind, h.Payload)
	switch {
	case errors.Is(err, rmcp.ErrIgnore):
		return rmcp.DropHandshake
	case err != nil && answersCopy && (r.hs.Phase == rmcp.PhaseRAKP4 || errors.Is(err, rmcp.ErrRestart)): // the first one has ended the login
		sh.wheel.clear(r)
		sh.handshakeUnanswered(r)
	case err != nil:
		sh.wheel.clear(r)
		sh.handshakeFailed(r, err)
	case s == nil:
		r.port = sh.arrival // copies of Open Session may have left from two ports
		r.hs.Undisturbed = r.try == 1
		sh.sendHandshake(r, true)
	default:
		sh.wheel.clear(r)
		sh.opened(r, s)
	}
	return rmcp.Accepted
}

// endHandshake forgets the handshake.
func (sh *shard) endHandshake(r *record) {
	h := r.hs
	if h == nil {
		return
	}
	if sh.handshakes[r.Addr] == r {
		delete(sh.handshakes, r.Addr)
	}
	r.hs, *h = nil, rmcp.Handshake{}
	spareHandshakes.Put(h)
}

// opened continues the job in the new session.
func (sh *shard) opened(r *record, s *rmcp.Session) {
	sh.endHandshake(r)
	r.sess, r.lastUse, r.fails = s, sh.now, 0
	r.guid = GUIDOf(s.GUID)
	s.Most = r.Login.Value().Priv
	s.Priv = min(rmcp.PrivUser, s.Most)
	sh.stats.sessions.Add(1)
	if r.bridge != nil {
		r.bridge.opened()
	}
	if r.has(flagLogged) {
		sh.log.Info("BMC accepts the login again", "bmc", r.Addr.String())
	}
	r.flags = r.flags&^(flagLogged|flagSkipped) | flagProven
	r.heldTill, r.cause, r.mute = 0, nil, 0
	if r.cur != nil {
		r.cur.held.Store(nil)
	}
	r.refusals, r.restTill, r.restCause = refusals{letIn: sh.now}, 0, nil
	if sh.shuttingDown {
		r.flags |= flagClosing
		sh.inflight--
		sh.closeAtShutdown(r)
		return
	}
	sh.command(r)
}

// lastLogin reports whether Config.OneLogin forbids another handshake after the one that has failed.
func (sh *shard) lastLogin(r *record) bool {
	return sh.cfg.OneLogin && r.letIn == 0 && r.hs.Phase != rmcp.PhaseOpen
}

// handshakeFailed decides what follows a handshake that failed.
func (sh *shard) handshakeFailed(r *record, err error) {
	switch {
	case sh.shuttingDown:
		sh.endAtShutdown(r)
		return
	case (errors.Is(err, rmcp.ErrSuite) || errors.Is(err, rmcp.ErrNoSlot) && r.hs.Phase == rmcp.PhaseOpen && sh.guesses(r)) && sh.otherSuite(r):
		sh.newHandshake(r)
		sh.sendHandshake(r, true)
		return
	case errors.Is(err, rmcp.ErrRestart) && sh.lastLogin(r):
	case errors.Is(err, rmcp.ErrRestart) && !r.has(flagFresh):
		r.flags |= flagFresh
		sh.startHandshake(r)
		return
	case errors.Is(err, rmcp.ErrRestart) && (r.cur == nil || r.cur.handshakes < mostForgotten) && sh.retry(r, err, true):
		return
	case errors.Is(err, rmcp.ErrSuite), errors.Is(err, rmcp.ErrNoSlot) && r.hs.Phase == rmcp.PhaseOpen:
		err = sh.noSuite(r, err)
	}
	sh.endHandshake(r)
	switch {
	case mayLock(err): // stop at once: another try could lock the account
		if denied(err) {
			sh.stats.refused.Add(1)
		}
		if !r.has(flagLogged) {
			sh.log.Warn("BMC has not accepted the login; it is left alone for a while", "bmc", r.Addr.String(), "user", r.Login.Value().User, "for", sh.cfg.AuthBackOff.String(), "cause", err)
		}
		r.flags |= flagLogged
		sh.refusedNow(r, err)
		sh.failAll(r, err)
		sh.fail(r, err)
		return
	case errors.Is(err, rmcp.ErrNoSlot) && sh.yieldLine(r):
		return
	case errors.Is(err, rmcp.ErrNoSlot):
		d := sh.cfg.SlotBackOff + time.Duration(2*sh.rng.Float64()*float64(sh.cfg.SlotBackOff))
		r.heldTill, r.cause = sh.now+int64(d), err
		sh.failPolls(r, err)
		if c := r.cur; c != nil { // its turn comes again
			r.cur = nil
			c.held.Store(&err)
			q := r.queueOf(c)
			c.next, *q = *q, c
		}
		sh.endJob(r, outcome{})
		return
	}
	sh.fail(r, err)
	sh.failPolls(r, err)
}

// forget drops the session's keys.
func (sh *shard) forget(r *record) {
	if r.sess != nil {
		r.sess = nil
		sh.stats.sessions.Add(-1)
	}
}
