// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rmcp

import (
	"crypto/aes"
	"fmt"
)

// Send Message (IPMI v2.0, section 22.7). With tracking, the BMC returns the answer to the session that has asked (section 6.13.4).
const (
	CmdSendMessage = 0x34
	trackRequest   = 0x40
	emptyReply     = 8 // bytes of a response without data
)

// Hop is a controller on one of the buses behind a BMC.
type Hop struct{ Channel, Address byte }

// String names the hop as driver_info does.
func (h Hop) String() string { return fmt.Sprintf("0x%02x on channel %d", h.Address, h.Channel) }

// Route leads from a BMC to a blade behind it. The zero Route is the BMC itself.
type Route struct {
	Transit Hop // zero = single bridging
	Target  Hop
	Local   byte // the BMC's own address on its bus
}

// Bridged reports whether the route leads beyond the BMC.
func (t Route) Bridged() bool { return t.Target.Address != 0 }

func (t Route) dual() bool { return t.Transit.Address != 0 }

// String names the blade in errors.
func (t Route) String() string {
	if t.dual() {
		return fmt.Sprintf("blade %s behind %s", t.Target, t.Transit)
	}
	return "blade " + t.Target.String()
}

// SealVia is Seal for a command to the end of a route.
func (s *Session) SealVia(b []byte, t Route, netfn, cmd byte, data, iv []byte) int {
	return s.Protect(b, t.PutMessage(b[HeaderSize+aes.BlockSize:], netfn, cmd, s.RqSeq, data), iv)
}

// PutMessage writes a request inside one Send Message for each hop, byte for byte as ipmitool does, and returns its length.
func (t Route) PutMessage(b []byte, netfn, cmd, rqSeq byte, data []byte) int {
	const step = 7 // the header of Send Message, and its channel
	wrap := func(b []byte, to, channel byte, n int) int {
		b[step-1] = trackRequest | channel
		return putMessage(b, to, ConsoleAddress, NetApp, CmdSendMessage, rqSeq, b[step-1:step+n])
	}
	if !t.dual() {
		return wrap(b, BMCAddress, t.Target.Channel, putMessage(b[step:], t.Target.Address, ConsoleAddress, netfn, cmd, rqSeq, data))
	}
	n := putMessage(b[2*step:], t.Target.Address, t.Local, netfn, cmd, rqSeq, data)
	return wrap(b, BMCAddress, t.Transit.Channel, wrap(b[step:], t.Transit.Address, t.Target.Channel, n))
}

// Progress is what a message says about a bridged request.
type Progress uint8

// A request may get any number of these messages, in any order.
const (
	Unrelated Progress = iota // it is malformed, or about another request
	PassedOn                  // a controller on the way has accepted the request, which says nothing about the blade
	Stopped                   // a controller on the way reports a failure: Reply.Code is a BridgeError
	Answered                  // it holds the blade's answer
)

// ParseReply reads a message that may concern a bridged request; the caller must check Reply.RqSeq. The blade's answer may stand alone,
// or inside the reply to any Send Message.
func (t Route) ParseReply(b []byte, netfn, cmd byte) (Reply, Progress) {
	if len(b) < emptyReply {
		return Reply{}, Unrelated
	}
	for rqSeq := b[4] >> 2; len(b) >= emptyReply; b = b[7 : len(b)-1] {
		r := replyOf(b)
		switch {
		case r.RqSeq != rqSeq || !t.passes(b):
			return r, Unrelated
		case r.NetFn == netfn&0x3f|1 && r.Cmd == cmd:
			return r, Answered
		case r.NetFn != NetApp|1 || r.Cmd != CmdSendMessage:
			return r, Unrelated
		case r.Code != 0:
			return r, Stopped
		case len(r.Data) < emptyReply:
			return r, PassedOn
		}
	}
	return Reply{}, Unrelated
}

// passes reports whether a response comes from a controller on the route. Many pass an answer on under their own address, and some leave
// the two addresses in the order of the request.
func (t Route) passes(b []byte) bool {
	from := b[3]
	if from == ConsoleAddress {
		from = b[0]
	}
	switch from {
	case t.Target.Address, t.Transit.Address, t.Local, BMCAddress:
		return from != 0
	default:
		return false
	}
}

// BridgeError is a completion code of Send Message. It is no Completion, because the blade has not given it.
type BridgeError byte

// Codes that only Send Message has.
const (
	bridgeHandle      = 0x80
	bridgeArbitration = 0x81
	bridgeBus         = 0x82
	bridgeNAK         = 0x83
)

// Busy reports whether the request was not delivered, and is worth another try.
func (e BridgeError) Busy() bool {
	return e == bridgeArbitration || Completion(e).Busy() && !e.Vague()
}

// Vague reports whether the blade may have received the request.
func (e BridgeError) Vague() bool { return e == bridgeBus || Completion(e).Vague() }

// Final reports whether another try would get the same code.
func (e BridgeError) Final() bool { return Completion(e).Final() }

// Error names the code, and what to check.
func (e BridgeError) Error() string {
	own := map[BridgeError]string{bridgeHandle: "invalid session handle", bridgeArbitration: "lost arbitration", bridgeBus: "bus error", bridgeNAK: "NAK on write"}
	text := "Send Message failed with " + Completion(e).Error()
	if own[e] != "" {
		text += ", " + own[e]
	}
	switch {
	case e == bridgeNAK:
		return text + ": nothing answers at that address; check that the blade is in its slot, and the addresses in driver_info"
	case e.Final() && e != CodePrivilege:
		return text + ": check the channels in driver_info, and that the controller can bridge"
	default:
		return text
	}
}

// Is matches ErrAnswered, and CodePrivilege to ErrPrivilege.
func (e BridgeError) Is(target error) bool { return target == ErrAnswered || Completion(e).Is(target) }
