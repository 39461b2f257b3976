// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"time"

	"ferrite/bmc/ipmi/rmcp"
)

// Deactivate Payload would also end the console of a session that has taken ours unnoticed, so it needs a proof that the payload
// is ours. Either the BMC names our session as its holder, or it cannot name any and still acknowledges our packets.
// Close Session alone is not enough, because some BMCs then keep the payload active.

// knock stands in command.cmd for the empty SOL packet that asks for such an acknowledgement. It is no IPMI command.
const knock = 0xff

// Close starts to release the payload and the session.
func (c *Conn) Close(now time.Duration) {
	if c.state < closing {
		c.state = closing
		c.tx.input.Close()
		c.ask(now, cmdInstanceInfo)
	}
}

// release takes the next step of closing. holder and known are what the last step has shown, as parseHolder returns them.
func (c *Conn) release(now time.Duration, holder uint32, known bool) {
	switch last := c.command.cmd; {
	case last == cmdInstanceInfo && holder == c.params.Session:
		c.ask(now, cmdDeactivate)
	case last == cmdInstanceInfo && !known && c.Abandoned():
		c.ask(now, knock)
	case last != rmcp.CmdCloseSession:
		c.ask(now, rmcp.CmdCloseSession)
	default:
		c.state = closed
		c.command = command{due: never}
	}
}

// knockAnswered handles a SOL packet that follows the knock.
func (c *Conn) knockAnswered(now time.Duration, h Header) {
	switch {
	case h[3]&flagEnding != 0:
		c.ending = true
		c.ask(now, rmcp.CmdCloseSession)
	case h[1]&0x0f == c.tx.seq:
		c.ask(now, cmdDeactivate)
	}
}

// Abandoned reports whether a closed Conn may have left its payload active: nothing has shown that it ended or was taken.
func (c *Conn) Abandoned() bool { return !c.released && !c.ending && c.holder == 0 }
