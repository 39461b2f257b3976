// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

// The keepalive is Get Payload Instance Info. It names the session that has the payload, so it notices a theft, which most BMCs
// do not announce.
const (
	keepaliveTries  = 7
	suspiciousTries = 6 // of a SOL packet

	// The keepalive gives way to commands of other sessions, but not for so long that the session times out.
	yieldPause = 250 * time.Millisecond
	maxYields  = 8

	closeTries = 2
	closeWait  = 250 * time.Millisecond
)

// command is the one IPMI request that a console may have outstanding.
type command struct {
	cmd         byte // 0 = none: due is the next keepalive
	tries       int
	yields      int
	sentAt, due time.Duration
}

func (c *Conn) checkSoon(now time.Duration) {
	if c.state == open && c.command.cmd == 0 {
		c.command.due = now
	}
}

func (c *Conn) ask(now time.Duration, cmd byte) {
	c.command = command{cmd: cmd, sentAt: now}
	c.sendCommand(now)
}

func (c *Conn) sendCommand(now time.Duration) {
	session, wait := c.holder, c.params.Timeout
	if c.state == closing {
		session, wait = c.params.Session, closeWait
	}
	if c.command.cmd == knock {
		c.tx.knock()
	} else {
		c.link.SendCommand(request(c.command.cmd, session), c.command.tries > 0)
	}
	c.command.tries++
	c.command.due = now + max(wait, c.longest)
}

func (c *Conn) maxTries(now time.Duration) int {
	switch {
	case c.command.cmd == cmdDeactivate: // a second one could hit the next holder
		return 1
	case c.state == closing || c.command.cmd == cmdSessionInfo:
		return closeTries
	case c.lossy(now):
		return 3 * keepaliveTries
	default:
		return keepaliveTries
	}
}

func (c *Conn) tickCommand(now time.Duration) {
	switch q := &c.command; {
	case now < q.due:
	case q.cmd == 0 && q.yields < maxYields && c.link.Busy():
		q.yields++
		q.due = now + yieldPause
	case q.cmd == 0:
		c.ask(now, cmdInstanceInfo)
	case q.tries < c.maxTries(now):
		c.sendCommand(now)
	case c.state == closing:
		c.release(now, 0, false)
	case q.cmd == cmdSessionInfo:
		c.Reply(now, rmcp.Reply{Cmd: cmdSessionInfo})
	default:
		c.Fail(now, "the BMC stopped answering")
	}
}

// Reply handles an answer with the sequence number of the last command, and reports whether it was expected.
func (c *Conn) Reply(now time.Duration, p rmcp.Reply) bool {
	q := c.command
	if q.cmd == 0 || p.Cmd != q.cmd {
		return false
	}
	if q.tries == 1 {
		c.measure(now - q.sentAt)
	} else {
		c.sawLoss(now)
	}
	c.tx.unheard = 0
	holder, known := parseHolder(p, c.params.Quirks)
	if c.state == closing {
		c.released = c.released || q.cmd == cmdDeactivate
		c.release(now, holder, known)
		return true
	}
	c.command = command{due: now + c.params.Keepalive}
	if q.cmd == cmdSessionInfo {
		c.report(bmc.LineTaken, describe(c.holder, p)+" took the console")
	} else {
		c.checkHolder(now, holder, known)
	}
	return true
}

func (c *Conn) checkHolder(now time.Duration, holder uint32, known bool) {
	other := holder != 0 && holder != c.params.Session
	switch {
	case c.state == taken:
		if known && !other {
			c.Fail(now, "the other session has left the console")
		}
	case other:
		c.state, c.holder = taken, holder
		c.ask(now, cmdSessionInfo)
	case known && holder == 0, !known && c.ending:
		c.Fail(now, "the BMC ended the console")
	case !known && c.tx.tries == 0 && c.kind == answersRepeats: // the answer tells whether the payload has ended
		c.tx.knock()
	}
}
