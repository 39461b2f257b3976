// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import "time"

// Completion codes of Activate and Deactivate Payload (IPMI 24.1, 24.2).
const (
	ccAlready         = 0x80
	ccPayloadDisabled = 0x81
	ccNeedsEncryption = 0x84
)

// payloadLengths are the payload commands with the length of their requests.
var payloadLengths = map[byte]int{0x48: 6, 0x49: 6, 0x4a: 1, 0x4b: 2, 0x4e: 1, 0x4f: 2}

// payloadCommand executes the commands of IPMI section 24.
func (b *BMC) payloadCommand(s *session, cmd byte, d, out []byte) (byte, int) {
	switch length, known := payloadLengths[cmd]; {
	case !known, b.fault == Pyghmi && cmd != 0x48 && cmd != 0x49:
		return ccInvalid, 0
	case len(d) != length:
		return ccLength, 0
	case cmd == 0x4e: // Get Channel Payload Support
		return ok, copy(out, []byte{0x03, 0, 0x3f, 0, 0, 0, 0, 0})
	case cmd == 0x4f: // Get Channel Payload Version
		return ok, copy(out, []byte{0x10})
	case d[0] != payloadSOL || length > 1 && d[1] != 1:
		return ccField, 0
	}
	l := b.line()
	l.run()
	var holder uint32
	if l.holder != nil {
		holder = l.holder.id
	}
	switch cmd {
	case 0x48:
		return l.activate(s, d[2], out)
	case 0x49:
		return l.deactivate(s), 0
	case 0x4a: // Get Payload Activation Status
		return ok, copy(out, []byte{1, byte(min(holder, 1)), 0})
	default: // Get Payload Instance Info
		le.PutUint32(out, holder)
		return ok, 4 + copy(out[4:], []byte{1, 0, 0, 0, 0, 0, 0, 0})
	}
}

func (l *serial) activate(s *session, flags byte, out []byte) (byte, int) {
	b := l.b
	switch {
	case b.solFault == SOLDisabled:
		return ccPayloadDisabled, 0
	case flags&flagEncrypted == 0:
		return ccNeedsEncryption, 0
	case l.holder != nil:
		return ccAlready, 0
	}
	l.holder = s
	size := uint16(solChars)
	switch b.solFault {
	case SOLSilent:
		l.inSeq, l.outSeq = 0, 0
	case SOLSmall:
		size = 32
	case SOLStolen, SOLReset:
		l.faultAt = time.Now().Add(b.f.hurried(solFaultAfter))
		l.run()
	default:
	}
	clear(out[:4])
	le.PutUint16(out[4:], size)
	le.PutUint16(out[6:], solChars)
	le.PutUint16(out[8:], b.address().Port())
	le.PutUint16(out[10:], 0xffff) // no VLAN
	return ok, 12
}

// deactivate ends the payload, whichever session has it. Only a silent BMC tells that session.
func (l *serial) deactivate(by *session) byte {
	if l.holder == nil {
		return ccAlready
	}
	if l.silent() && l.holder != by {
		l.b.push(l.holder, payloadIPMI, solEndNotice, nil)
	}
	l.release()
	return ok
}

// solEndNotice is the request SOL Activating with state "inactive" (IPMI 26.1).
var solEndNotice = []byte{0x81, transport << 2, 0x4f, 0x20, 0, 0x20, 0, 1, 1, 0, 0xbe}

// solParameters are the values of Get SOL Configuration Parameters: enabled, encrypted, 115,200 baud (IPMI 26.3).
var solParameters = [][]byte{{0}, {1}, {0xc0 | privUser}, {2, 1}, {5, 100}, {0x0a}, {0x0a}, {1}}

func solConfiguration(cmd byte, d, out []byte) (byte, int) {
	switch {
	case cmd != 0x22:
		return ccInvalid, 0
	case len(d) != 4:
		return ccLength, 0
	case int(d[1]) >= len(solParameters):
		return ccParameter, 0
	}
	out[0] = 0x11
	return ok, 1 + copy(out[1:], solParameters[d[1]])
}

// sessionInfo is Get Session Info (IPMI 22.20), of the session with a given id or else of the asking one.
func (b *BMC) sessionInfo(s *session, d, out []byte) (byte, int) {
	n := copy(out, []byte{1, byte(b.f.cfg.Sessions), byte(len(b.sessions)), userID, s.priv, 0x11})
	if len(d) != 5 || d[0] != 0xff {
		return ok, n
	}
	if s = b.find(le.Uint32(d[1:])); s == nil {
		return ccField, 0
	}
	out[4] = s.priv
	clear(out[n : n+10])
	copy(out[n:], s.peer.Addr().AsSlice())
	le.PutUint16(out[n+10:], s.peer.Port())
	return ok, n + 12
}
