// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

var (
	// errWithdrawn ends a call whose caller has gone.
	errWithdrawn = errors.New("withdrawn")
	errSentOnce  = errors.New("no answer; it is not sent twice, so whether it was executed is unknown")
)

// command sends the job's next command under a new rqSeq.
func (sh *shard) command(r *record) {
	if r.meantForAnother() {
		sh.fail(r, bmc.ErrOtherMachine)
		return
	}
	r.flags &^= flagPriv
	if c := r.cur; r.has(flagRaise) && r.sess.Priv < r.sess.Most || c != nil && (r.sess.Priv < min(c.Priv, r.sess.Most) || c.Once && !r.has(flagProbed)) {
		// A command of class once is sent in a session that has just answered, so it is rarely lost.
		r.flags |= flagPriv
	}
	if r.bridge != nil && !r.has(flagPriv|flagClosing) {
		r.sess.RqSeq = r.bridge.number(sh.now)
	} else {
		r.sess.RqSeq = (r.sess.RqSeq + 1) & 0x3f
	}
	r.try, r.stage = 0, exchanging
	sh.transmit(r)
}

// outstanding is the command that the record waits for.
func (r *record) outstanding() (netfn, cmd byte) {
	switch {
	case r.has(flagClosing):
		return rmcp.NetApp, rmcp.CmdCloseSession
	case r.has(flagPriv):
		return rmcp.NetApp, rmcp.CmdSetPrivilege
	default:
		return r.job()
	}
}

// job is the command that the running job is about.
func (r *record) job() (netfn, cmd byte) {
	if r.has(flagKeepAlive) {
		return rmcp.NetApp, rmcp.CmdDeviceID
	}
	if r.cur == nil {
		return rmcp.NetChassis, rmcp.CmdChassisStatus
	}
	return r.cur.Request.NetFn, r.cur.Request.Cmd
}

// awaits reports whether a reply is the one to the outstanding command. The stage is what distinguishes it from a late duplicate: rqSeq
// only moves with the next command.
func (r *record) awaits(p rmcp.Reply) bool {
	netfn, cmd := r.outstanding()
	same := p.NetFn == netfn&0x3f|1 && p.Cmd == cmd
	return same && r.stage == exchanging && p.RqSeq == r.sess.RqSeq
}

// transmit sends the outstanding command, for the first time or again: same rqSeq, new session sequence. Nothing mutating
// leaves without a live permit (S10).
func (sh *shard) transmit(r *record) {
	var data []byte
	var room [4]byte
	try, relaying := r.try, r.relaying()
	if relaying {
		try = r.bridge.misses
	}
	wait := sh.cfg.Timeouts[min(int(try), len(sh.cfg.Timeouts)-1)]
	c := r.cur
	switch sh.attend(c); {
	case r.has(flagClosing):
		binary.LittleEndian.PutUint32(room[:], r.sess.BMC)
		data, wait = room[:], closeRetry
	case r.has(flagPriv):
		room[0] = r.sess.Most
		data = room[:1]
	case c == nil:
	default:
		if c.gone.Load() {
			sh.endJob(r, withdrawn(c))
			return
		}
		if c.fenced() && !c.Permit.Live() {
			sh.stats.fenced.Add(1)
			sh.fail(r, bmc.ErrPermit)
			return
		}
		if !c.state.CompareAndSwap(callQueued, callSent) && c.state.Load() != callSent {
			sh.endJob(r, outcome{err: errWithdrawn}) // withdrawn in time
			return
		}
		if c.sent.Add(1); c.opening != nil {
			c.opening.sentAt = sh.now
		}
		if data = c.Request.Data; c.Once || c.Patient {
			wait = sh.patience()
		}
	}
	if r.try > 0 {
		sh.stats.retransmits.Add(1)
	}
	netfn, cmd := r.outstanding()
	sock := sh.socks[r.port]
	if relaying {
		sock.push(r.sess.SealVia(sock.room(), r.bridge.via, netfn, cmd, data, sh.iv()), r.Addr)
	} else {
		sock.push(r.sess.Seal(sock.room(), netfn, cmd, data, sh.iv()), r.Addr)
	}
	sh.stats.sent.Add(1)
	r.try++
	sh.wheel.set(r, sh.now, sh.within(c, sh.jittered(wait)))
}

// within caps a wait at the caller's deadline.
func (sh *shard) within(c *Call, wait time.Duration) time.Duration {
	if c == nil || c.until == 0 {
		return wait
	}
	return max(min(wait, time.Duration(c.until-sh.now)), 0)
}

// over reports whether the call's caller has given up.
func (sh *shard) over(c *Call) bool { return c.gone.Load() || c.until != 0 && sh.now >= c.until }

// again reports whether the outstanding command is worth one more try in its session. If the caller would give up before that try
// times out, a new session is the better use of the time that is left.
func (sh *shard) again(r *record) bool {
	if int(r.try) >= sh.tries(r) {
		return false
	}
	c := r.cur
	return c == nil || c.until == 0 || r.has(flagFresh) || time.Duration(c.until-sh.now) > sh.cfg.Timeouts[r.try]
}

// patience is how long a command that is sent once waits for its answer.
func (sh *shard) patience() time.Duration { return sh.cfg.patience() }

func (c *Config) patience() time.Duration {
	var d time.Duration
	for _, t := range c.Timeouts {
		d += t
	}
	return d
}

// expired handles the record's timer.
func (sh *shard) expired(r *record) { sh.step(r, sh.timer) }

func (sh *shard) timer(r *record) {
	switch r.stage {
	case idle: // a pause, a back-off or the time of an unused session is over
		sh.want(r, r.mut != nil || r.reads != nil)
	case handshaking:
		sh.handshakeTimer(r)
	case pausing:
		if sh.over(r.cur) {
			sh.endJob(r, withdrawn(r.cur))
			return
		}
		sh.command(r)
	case probing:
		sh.probeTimer(r)
	case awaitingClose:
		if r.cur != nil && sh.over(r.cur) {
			sh.endJob(r, withdrawn(r.cur))
			return
		}
		sh.proceed(r)
	case exchanging:
		sh.exchangeTimer(r)
	case queued, waiting, quarantined: // no timer of theirs is armed
	}
}

// exchangeTimer handles a response timeout. A job that times out also ends its session: the BMC may have dropped it, and the next
// job should not have to discover that again.
func (sh *shard) exchangeTimer(r *record) {
	if r.relaying() {
		sh.missed(r)
		return
	}
	c := r.cur
	if c != nil && !r.has(flagPriv|flagClosing) {
		c.lost = true
	}
	switch {
	case r.has(flagClosing):
		if r.try < closeTries {
			sh.transmit(r)
			return
		}
		sh.endAtShutdown(r)
	case c != nil && sh.over(c):
		sh.closeSession(r)
		sh.endJob(r, withdrawn(c))
	case c != nil && c.Once && !r.has(flagPriv): // S12
		sh.closeSession(r)
		sh.fail(r, fmt.Errorf("%w%s", errSentOnce, sh.dropped.take(r.Addr)))
	case sh.again(r):
		sh.transmit(r)
	case c != nil && c.Retires && c.state.Load() == callSent: // a new session would need the password that may be gone
		sh.closeSession(r)
		sh.fail(r, sh.unanswered(r, "the command"))
	case r.has(flagKeepAlive):
		sh.keepAliveLost(r)
	case c != nil && c.Slow: // this command may be the cause: others go first, and the caller retries
		err := sh.unanswered(r, "the command")
		sh.closeSession(r)
		sh.fail(r, Unheard{err})
	case !r.has(flagFresh): // the BMC may have forgotten the session
		r.flags |= flagFresh
		sh.missing(r)
		sh.closeSession(r)
		if c != nil {
			c.renewed = true
		}
		sh.proceed(r)
	default:
		sh.closeSession(r)
		err := sh.unanswered(r, "the command in a new session")
		if c != nil && !c.renewed && c.until != 0 { // the fresh session was for a handshake
			c.renewed = true
			sh.proceed(r)
			return
		}
		if sh.retry(r, err, false) {
			return
		}
		sh.fail(r, err)
		sh.failPolls(r, err)
	}
}

// packet handles one received datagram. Nothing in it is trusted before it is checked.
func (sh *shard) packet(b []byte, from netip.AddrPort) {
	sh.at = nil
	defer sh.rescue()
	sh.stats.received.Add(1)
	h, why := rmcp.Parse(b)
	if why == rmcp.Accepted {
		if h.Kind == rmcp.PayloadOpenResponse { // pyghmi may send it within the port's previous session
			delete(sh.owesGreeting, from)
		}
		if h.ID == 0 {
			why = sh.handshakePacket(h, from)
		} else {
			why = sh.sessionPacket(b, h, from)
		}
	} else if why == rmcp.DropVersion && b[4] == 0 {
		why = sh.capabilitiesPacket(b, from)
	}
	if why != rmcp.Accepted {
		sh.stats.drops[why].Add(1)
		if !sh.isGreeting(from) { // an odd answer to that says nothing about the login
			sh.dropped.note(from, why, sh.now)
		}
	}
}

func (sh *shard) sessionPacket(b []byte, h rmcp.Header, from netip.AddrPort) rmcp.Reason {
	r := sh.bySession(h.ID)
	open := r != nil && r.sess != nil && r.sess.Own == h.ID
	if !open && (r == nil || r.closing.Session == nil || r.closing.Own != h.ID) {
		return sh.linePacket(b, h, from)
	}
	if from != r.Addr {
		sh.dropped.stray(r.Addr, sh.now)
		return rmcp.DropSource
	}
	sh.at = r
	if !open {
		return sh.closingPacket(r, b, h)
	}
	msg, why := r.sess.Open(b, h)
	if why != rmcp.Accepted {
		return why
	}
	if r.bridge != nil {
		return sh.bridgePacket(r, msg)
	}
	p, ok := rmcp.ParseReply(msg, true)
	if !ok {
		return rmcp.DropMessage
	}
	r.lastUse, r.fails = sh.now, 0
	if !r.awaits(p) {
		return rmcp.DropLate
	}
	sh.dropped.clear(from)
	sh.replied(r, p)
	return rmcp.Accepted
}

// replied handles the response to the outstanding command.
func (sh *shard) replied(r *record, p rmcp.Reply) {
	sh.wheel.clear(r)
	c := r.cur
	switch {
	case r.has(flagClosing):
		sh.endAtShutdown(r)
	case r.has(flagKeepAlive):
		sh.endJob(r, outcome{})
	case r.has(flagPriv) && p.Code != 0:
		sh.notRaised(r, p.Code)
	case r.has(flagPriv):
		r.sess.Priv = r.sess.Most
		r.flags |= flagProbed
		sh.command(r)
	case p.Code == rmcp.CodePrivilege && r.sess.Priv < r.sess.Most: // the BMC demands a higher privilege than the standard
		r.flags |= flagRaise
		sh.command(r)
	case c == nil:
		sh.reading(r, p)
	case c.opening != nil:
		sh.activating(r, p)
	case c.AsksGUID: // any answer shows that the session is the present BMC's
		sh.endJob(r, outcome{data: append([]byte(nil), r.guid[:]...)})
	case p.Code == 0:
		sh.endJob(r, outcome{data: append([]byte(nil), p.Data...)})
	case rmcp.Completion(p.Code).Busy() && c.pauses() && !(c.Careful && rmcp.Completion(p.Code).Vague()):
		sh.putOff(r, rmcp.CodeError(p.Code), rmcp.Completion(p.Code).Vague())
	default:
		c.lost = c.lost || rmcp.Completion(p.Code).Vague()
		sh.fail(r, rmcp.CodeError(p.Code))
	}
}

// reading ends a reading of the power state; bit 0 of the first byte is power (IPMI v2.0, section 28.2).
func (sh *shard) reading(r *record, p rmcp.Reply) {
	sh.remembers(r)
	r.keepTill = sh.now + int64(keptFor(sh.idle(r)))
	if p.Code != 0 {
		sh.fail(r, rmcp.CodeError(p.Code))
		return
	}
	reportSigns(r.asking, p.Data)
	reportIdentity(r)
	switch {
	case len(p.Data) == 0:
		sh.answerAll(&r.asking, node.PowerError, nil)
	case p.Data[0]&1 == 1:
		sh.answerAll(&r.asking, node.PowerOn, nil)
	default:
		sh.answerAll(&r.asking, node.PowerOff, nil)
	}
	sh.endJob(r, outcome{})
}
