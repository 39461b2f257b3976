// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

// maxStuck is how long a packet may stay unanswered in a session that still answers commands.
const maxStuck = 2 * time.Minute

// Params describe an activated payload.
type Params struct {
	Session   uint32 // the BMC's id of our session
	Size      int    // Activation.Size
	Quirks    rmcp.Quirk
	RoundTrip time.Duration // the longest one so far
	Keepalive time.Duration
	Timeout   time.Duration // of one try of a command
}

type connState uint8

const (
	open    connState = iota
	taken             // another session has the payload; only the keepalive goes on
	closing           // the sink is no longer called
	closed
)

// Conn is one console from its activation to the end of its session.
type Conn struct {
	path
	params   Params
	state    connState
	tx       sender
	rx       receiver
	command  command
	holder   uint32 // the session that took the payload
	ending   bool   // the BMC has announced the end of the payload
	released bool   // the BMC has answered Deactivate Payload
}

// NewConn sends the first packet. It is empty, because the BMC may take its number for a repeat from the session before (rule 1).
func NewConn(link Link, input *Input, p Params, now time.Duration) *Conn {
	c := &Conn{path: path{link: link}, params: p, command: command{due: now + p.Keepalive}}
	c.measure(p.RoundTrip)
	c.rx = receiver{path: &c.path, due: never}
	c.tx = sender{path: &c.path, input: input, size: p.Size, seq: 1}
	c.tx.transmit(now)
	return c
}

// Payload handles a SOL payload from the BMC.
func (c *Conn) Payload(now time.Duration, b []byte) {
	if len(b) < headerSize {
		return
	}
	if c.command.cmd == knock {
		c.knockAnswered(now, Header(b))
	}
	if c.state != open {
		return
	}
	seq, ack, flags := b[0]&0x0f, b[1]&0x0f, b[3]
	repeated := seq != 0 && !c.rx.receive(now, seq, flags, charsOf(b))
	if ack != 0 {
		c.tx.acknowledged(now, ack, int(b[2]), flags&flagNACK != 0, repeated)
	}
	if flags&flagEnding != 0 && !repeated {
		c.gap("the BMC is ending the console")
		c.EndNotice(now)
	}
}

// EndNotice handles the BMC's notice that the payload ends: it asks which session has it now.
func (c *Conn) EndNotice(now time.Duration) {
	c.ending = true
	c.checkSoon(now)
}

// Tick does what is due and sends new input.
func (c *Conn) Tick(now time.Duration) {
	if c.state == open {
		before := c.tx.tries
		c.rx.tick(now)
		c.tx.tick(now)
		switch {
		case c.tx.tries == before || c.tx.phase == classifying:
		case c.tx.tries == suspiciousTries: // a person who types should learn of a theft or a reset before the next keepalive
			c.checkSoon(now)
		case c.tx.tries > suspiciousTries && now-c.tx.sentAt > maxStuck:
			c.Fail(now, "the BMC does not acknowledge input")
		}
	}
	c.tickCommand(now)
}

// Due is when Tick must be called next.
func (c *Conn) Due() time.Duration {
	if c.state != open {
		return c.command.due
	}
	return min(c.command.due, c.tx.due, c.rx.due)
}

// Fail reports the line as lost and closes it.
func (c *Conn) Fail(now time.Duration, reason string) {
	if c.state < closing {
		c.report(bmc.LineLost, reason)
		c.Close(now)
	}
}

// Closed reports whether the session has ended, so that the Conn can be dropped.
func (c *Conn) Closed() bool { return c.state == closed }

func (c *Conn) report(kind bmc.LineEventKind, reason string) {
	c.link.Event(bmc.LineEvent{Kind: kind, Reason: reason, Unconfirmed: c.tx.input.Close()})
}
