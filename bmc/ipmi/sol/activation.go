// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sol

import (
	"cmp"
	"encoding/binary"
	"fmt"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

const (
	codeActive = 0x80
	codeLimit  = 0x82

	safeSize     = 28 // characters per packet that every BMC takes
	maxEvictions = 3
)

// refusals explain the completion codes of Activate Payload.
var refusals = map[byte]string{
	0x81:               `SOL is disabled for the channel or the user; "ipmitool sol set enabled true" and "ipmitool sol payload enable CHANNEL USERID" allow it`,
	0x83:               "the BMC cannot encrypt SOL, and unencrypted consoles are not supported",
	0x84:               "the BMC wants encrypted SOL; remove sol_plain_flags from ipmi_quirks",
	0xc1:               "this BMC has no Serial over LAN",
	0xcc:               "the BMC rejects the activation flags; try ipmi_quirks=+sol_plain_flags",
	rmcp.CodePrivilege: `SOL needs a higher ipmi_priv_level; "ipmitool sol info" shows which`,
}

// Activation is the dialogue that gets the payload for a session. It closes a session that holds the payload instead of only
// deactivating it: on some BMCs the timeout of that session would end the new console a minute later.
type Activation struct {
	Force     bool   // evict any holder
	Previous  uint32 // our own former session, which is evicted without Force too
	Abandoned bool   // Conn.Abandoned of that session: a holder that the BMC cannot name is taken to be it
	Quirks    rmcp.Quirk
	Size      int // the result: characters per packet

	next      byte // command; 0 = Activate Payload
	holder    uint32
	closed    bool // Close Session was tried
	evictions int
}

// Request returns the command to send now.
func (a *Activation) Request() rmcp.Request {
	r := request(cmp.Or(a.next, cmdActivate), a.holder)
	if r.Cmd == cmdActivate {
		if r.Data[2] = protectedFlags; a.Quirks&rmcp.QuirkSOLPlainFlags != 0 {
			r.Data[2] = plainFlags
		}
	}
	return r
}

// Reply takes the answer to Request in the session with the BMC's id own, and reports whether that session has the payload now.
func (a *Activation) Reply(p rmcp.Reply, own uint32) (done bool, err error) {
	if rmcp.Completion(p.Code).Busy() {
		return false, rmcp.CodeError(p.Code)
	}
	asked := a.next
	a.next = 0
	switch asked {
	case 0:
		return a.activated(p)
	case cmdInstanceInfo:
		return a.heldBy(p, own)
	case cmdSessionInfo:
		if !noSuchSession(p) {
			return false, fmt.Errorf("%w: %s", bmc.ErrLineTaken, describe(a.holder, p))
		}
		a.next = cmdDeactivate
	}
	return false, nil
}

func (a *Activation) activated(p rmcp.Reply) (bool, error) {
	a.Size = safeSize
	switch {
	case p.Code == 0:
		if len(p.Data) >= 6 {
			if n := int(binary.LittleEndian.Uint16(p.Data[4:])) - headerSize; n >= 1 && n <= maxChars {
				a.Size = n
			}
		}
		return true, nil
	case p.Code == codeActive || p.Code == codeLimit:
		a.next = cmdInstanceInfo
		return false, nil
	case refusals[p.Code] != "":
		return false, fmt.Errorf("%w: %s", rmcp.CodeError(p.Code), refusals[p.Code])
	default:
		return false, rmcp.CodeError(p.Code)
	}
}

func (a *Activation) heldBy(p rmcp.Reply, own uint32) (bool, error) {
	holder, known := parseHolder(p, a.Quirks)
	leftByUs := a.Abandoned && p.Code != 0
	orphaned := known && (holder == 0 || holder == a.Previous)
	evict := a.Force || leftByUs || orphaned
	a.holder = holder
	a.evictions++
	switch {
	case known && holder == own: // the answer to our first request was lost
		return true, nil
	case a.evictions > maxEvictions:
		return false, fmt.Errorf("%w, and the BMC does not release it: use an administrator's login, or reset the BMC", bmc.ErrLineTaken)
	case !evict && !known:
		return false, bmc.ErrLineTaken
	case !evict:
		a.next = cmdSessionInfo
	case holder != 0 && !a.closed:
		a.next, a.closed = rmcp.CmdCloseSession, true
	default: // only administrators may close a session, and some BMCs keep its payload active
		a.next = cmdDeactivate
	}
	return false, nil
}
