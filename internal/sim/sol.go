// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"cmp"
	"time"

	"ferrite/internal/sim/toyshell"
)

// SOL payloads (IPMI 15.9) and the limits of the simulated UART.
const (
	solHeader  = 4
	solChars   = 255
	solNACK    = 0x40
	solBreak   = 0x10
	solOverrun = 0x08

	solBuffer     = 64 << 10 // output that waits for the client
	solTypedKept  = 16 << 10
	solSmallRoom  = 8
	solAccumulate = 10 * time.Millisecond
)

// serial is a BMC's end of the machine's serial line. The BMC's lock guards it. A healthy one behaves like OpenIPMI's ipmi_sim:
// it answers repeats, appends to its own, and keeps its numbers from one session to the next.
type serial struct {
	b       *BMC
	machine toyshell.Machine
	timer   *time.Timer
	typed   []byte
	tap     func([]byte) // see BMC.Tap; nil = none

	holder  *session // nil = the payload is not active
	faultAt time.Time
	stale   *session // fault SOLHalfOpen

	inSeq, inCount, inFlags byte // the answer to the client's last packet

	out     []byte // not acknowledged yet
	overrun bool
	outSeq  byte
	outFlag byte
	sent    int // characters in the outstanding packet, 0 = there is none
	retries int
	retryAt time.Time
}

func nextSeq(n byte) byte { return n%15 + 1 }

// line returns the serial line, and makes it at its first use.
func (b *BMC) line() *serial {
	if b.serial == nil {
		b.serial = &serial{b: b, machine: toyshell.Machine{Name: b.f.name(b.index)}, outSeq: byte(b.index % 15)}
		if b.power {
			b.serial.machine.Resume()
		}
		b.serial.armFault()
	}
	return b.serial
}

// holds reports whether a session has the payload.
func (b *BMC) holds(s *session) bool { return b.serial != nil && b.serial.holder == s }

func (l *serial) silent() bool { return l.b.solFault == SOLSilent }

func (l *serial) boot(device string) {
	l.machine.Boot(time.Now(), device)
	l.run()
}

// release ends the payload. Output that nobody has fetched is lost.
func (l *serial) release() { l.holder, l.out, l.sent, l.overrun = nil, nil, 0, false }

// receive handles a payload from the holder.
func (l *serial) receive(p []byte) {
	if len(p) < solHeader {
		return
	}
	seq, ack, count := p[0]&0xf, p[1]&0xf, int(p[2])
	if l.silent() && (seq != 0 && seq != nextSeq(l.inSeq) || ack != 0 && ack != l.outSeq) {
		return
	}
	if l.b.fault == Pyghmi {
		count = l.sent
	}
	if ack == l.outSeq && l.sent > 0 && (!l.silent() || count == l.sent) {
		l.out, l.sent = l.out[min(count, l.sent):], 0
	}
	if seq != 0 {
		if seq != l.inSeq {
			l.accept(seq, p[3], p[solHeader:min(len(p), solHeader+solChars)])
		}
		l.b.push(l.holder, payloadSOL, []byte{0, seq, l.inCount, l.inFlags}, nil)
		if l.inFlags == solNACK { // the UART has drained
			l.inFlags = 0
			l.b.push(l.holder, payloadSOL, []byte{0, seq, l.inCount, 0}, nil)
		}
	}
	l.run()
}

func (l *serial) accept(seq, flags byte, chars []byte) {
	if l.b.solFault == SOLSmall && len(chars) > solSmallRoom {
		chars, l.inFlags = chars[:solSmallRoom], solNACK
	}
	if l.inSeq, l.inCount = seq, byte(len(chars)); l.b.solFault == SOLZeroCount {
		l.inCount = 0
	}
	if flags&solBreak != 0 {
		l.machine.Break()
	}
	l.typeIn(chars)
}

func (l *serial) typeIn(chars []byte) {
	l.machine.Type(chars)
	l.typed = append(l.typed, chars...)
	l.typed = l.typed[max(0, len(l.typed)-solTypedKept):]
}

func (l *serial) print(text []byte) {
	if l.tap != nil && len(text) > 0 {
		l.tap(text)
	}
	if l.holder != nil && l.holder.active {
		n := min(len(text), solBuffer-len(l.out))
		l.out, l.overrun = append(l.out, text[:n]...), l.overrun || n < len(text)
	}
}

// run lets the machine work, sends what is due, and sets the timer.
func (l *serial) run() {
	now := time.Now()
	l.expire(now)
	text, next := l.machine.Run(now)
	l.print(text)
	l.transmit(now)
	for _, t := range []time.Time{l.retryAt, l.faultAt} {
		if !t.IsZero() && (next.IsZero() || t.Before(next)) {
			next = t
		}
	}
	switch wait := max(next.Sub(now), solAccumulate); {
	case next.IsZero():
	case l.timer == nil:
		l.timer = time.AfterFunc(wait, l.wake)
	default:
		l.timer.Reset(wait)
	}
}

func (l *serial) wake() {
	l.b.mu.Lock()
	defer l.b.mu.Unlock()
	if !l.b.f.closed() {
		l.run()
	}
}

// transmit sends new output or repeats the outstanding packet. When the retries are used up, a silent BMC sends the same
// characters under a new number and the others throw their buffer away.
func (l *serial) transmit(now time.Time) {
	retries, interval := 5, time.Second
	if l.silent() {
		retries, interval = 7, 100*time.Millisecond
	}
	switch {
	case l.sent == 0:
	case now.Before(l.retryAt):
		return
	case l.retries < cmp.Or(l.b.f.cfg.SOLRetries, retries):
		l.retries++
	case l.silent():
		l.sent = 0
	default:
		l.out, l.sent = nil, 0
	}
	if len(l.out) == 0 {
		l.out, l.retryAt = nil, time.Time{}
		return
	}
	if l.sent == 0 {
		l.outSeq, l.retries, l.outFlag = nextSeq(l.outSeq), 0, 0
		if l.overrun {
			l.outFlag, l.overrun = solOverrun, false
		}
	}
	switch {
	case l.b.fault == Pyghmi:
		l.sent = cmp.Or(l.sent, min(len(l.out), pyghmiChars))
	case l.sent == 0 || !l.silent():
		l.sent = min(len(l.out), solChars-solHeader)
	}
	l.retryAt = now.Add(l.b.f.hurried(interval))
	l.b.push(l.holder, payloadSOL, []byte{l.outSeq, 0, 0, l.outFlag}, l.out[:l.sent])
}
