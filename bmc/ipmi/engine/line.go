// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"runtime/debug"
	"sync/atomic"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/bmc/ipmi/sol"
)

// line is a console with a session of its own on one of the shard's sockets. It is a bmc.Line to its user and a sol.Link to its Conn.
type line struct {
	sh       *shard
	addr     netip.AddrPort
	sink     bmc.LineSink
	input    sol.Input
	ended    atomic.Bool   // closed or lost: the sink is no longer called
	woken    atomic.Bool   // the line is in shard.wokenLines
	released chan struct{} // closed when the session has ended

	// Owned by the shard's goroutine.
	sess   *rmcp.Session
	port   port
	conn   *sol.Conn // nil before the activation and after the release
	due    int64     // shard time
	index  int       // in shard.lineTimers
	broken bool      // it has panicked before
}

// Write queues input.
func (l *line) Write(b []byte) int {
	n := l.input.Write(b)
	l.wake()
	return n
}

// Break queues a serial break.
func (l *line) Break() {
	l.input.Break()
	l.wake()
}

// Close releases the payload and the session in the background.
func (l *line) Close() {
	l.ended.Store(true)
	l.input.Close()
	l.wake()
}

func (l *line) wake() {
	if !l.woken.Swap(true) {
		l.sh.mu.Lock()
		l.sh.wokenLines = append(l.sh.wokenLines, l)
		l.sh.rouseLocked()
	}
}

// Output passes output on.
func (l *line) Output(b []byte) {
	if !l.ended.Load() {
		l.sink.Output(b)
	}
}

// Event passes an event on.
func (l *line) Event(e bmc.LineEvent) {
	if l.ended.CompareAndSwap(false, e.Kind == bmc.LineLost) {
		l.sink.Event(e)
	}
}

// SendPayload sends a SOL packet.
func (l *line) SendPayload(h sol.Header, chars []byte) {
	l.push(l.sess.SealSOL(l.sh.socks[l.port].room(), h[:], chars, l.sh.iv()))
}

// SendCommand sends an IPMI request.
func (l *line) SendCommand(r rmcp.Request, retransmit bool) {
	if retransmit {
		l.sh.stats.retransmits.Add(1)
	} else {
		l.sess.RqSeq = (l.sess.RqSeq + 1) & 0x3f
	}
	l.push(l.sess.Seal(l.sh.socks[l.port].room(), r.NetFn, r.Cmd, r.Data, l.sh.iv()))
}

func (l *line) push(n int) {
	l.sh.socks[l.port].push(n, l.addr)
	l.sh.stats.sent.Add(1)
}

// Busy reports whether a record of the BMC has a job under way.
func (l *line) Busy() bool {
	l.sh.mu.Lock()
	defer l.sh.mu.Unlock()
	r := l.sh.records[l.addr]
	return r != nil && (r.active() || r.siblingBusy())
}

func (l *line) now() time.Duration { return time.Duration(l.sh.now) }

func (l *line) tick() {
	if l.conn == nil {
		return
	}
	defer l.afterStep()
	if l.ended.Load() {
		l.conn.Close(l.now())
	} else if l.sh.shuttingDown {
		l.conn.Fail(l.now(), ErrClosed.Error())
	}
	l.conn.Tick(l.now())
}

func (l *line) fail(reason string) {
	defer l.afterStep()
	l.conn.Fail(l.now(), reason)
}

// packet handles a datagram of the line's session.
func (l *line) packet(b []byte, h rmcp.Header) rmcp.Reason {
	if h.Kind != rmcp.PayloadIPMI && h.Kind != rmcp.PayloadSOL {
		return rmcp.DropType
	}
	defer l.afterStep()
	msg, why := l.sess.OpenPayload(b, h, h.Kind)
	if why != rmcp.Accepted {
		return why
	}
	if h.Kind == rmcp.PayloadSOL {
		l.conn.Payload(l.now(), msg)
		return rmcp.Accepted
	}
	switch p, ok := rmcp.ParseReply(msg, true); {
	case !ok:
		return rmcp.DropMessage
	case sol.IsEndNotice(p):
		l.conn.EndNotice(l.now())
	case p.NetFn != rmcp.NetApp|1 || p.RqSeq != l.sess.RqSeq || !l.conn.Reply(l.now(), p):
		return rmcp.DropLate
	}
	return rmcp.Accepted
}

// afterStep is deferred by every use of the Conn. It sets the timer, and keeps a panic to this line.
func (l *line) afterStep() {
	p := recover()
	if p != nil {
		l.sh.stats.panics.Add(1)
		l.sh.log.Error("the IPMI engine failed on a console, which is closed", "bmc", l.addr.String(), "panic", p, "stack", string(debug.Stack()))
	}
	switch {
	case p != nil && !l.broken:
		l.broken = true
		l.fail("an internal error ended the console; see the conductor's log")
	case p != nil || l.conn.Closed():
		l.sh.removeLine(l)
	default:
		l.sh.lineTimers.set(l, int64(l.conn.Due()))
	}
}
