// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import "net/netip"

// The fault Pyghmi follows pyghmi 1.5.34. It finds a session by the client's address and port, and keeps that link after Close Session
// and any silence. Only an IPMI 1.5 request outside a session ends it.

const (
	pyghmiPorts = 256 // links that a BMC keeps here
	pyghmiChars = 256 // in a full SOL packet
	solEnded    = solNACK | 0x10
)

// forgetPort ends the session of a client's port.
func (b *BMC) forgetPort(from netip.AddrPort) {
	if s := b.byPort[from]; s != nil {
		b.drop(s.id)
		delete(b.byPort, from)
	}
}

// pyghmiOpen answers Open Session with a whole packet. It always chooses cipher suite 3. If the port has had a session, the answer
// is encrypted with that session's keys, so no client can use it.
func (b *BMC) pyghmiOpen(from netip.AddrPort, p, out []byte) int {
	const requestLen, replyLen = 32, 36
	if len(p) < requestLen {
		return 0
	}
	if old := b.byPort[from]; old != nil && old.active {
		return old.seal(out, payloadOpenReply, replyLen, b.fault)
	}

	b.forgetPort(from)
	p[12], p[20] = suites[0].auth, suites[0].integrity
	n := b.open(p, out[plusLen:])
	if n == replyLen {
		if b.byPort == nil || len(b.byPort) >= pyghmiPorts {
			b.byPort = map[netip.AddrPort]*session{}
		}
		b.byPort[from] = b.sessions[len(b.sessions)-1]
	}

	out[5] = payloadOpenReply
	le.PutUint16(out[14:], uint16(n))
	return plusLen + n
}

// redirectToPort makes a RAKP message name the session of its port, whichever the client has meant.
func (b *BMC) redirectToPort(from netip.AddrPort, p []byte) {
	if s := b.byPort[from]; s != nil && len(p) >= 8 {
		le.PutUint32(p[4:], s.id)
	}
}

// answerFormerHolder answers a SOL packet of a session that does not have the payload.
func (b *BMC) answerFormerHolder(s *session, p []byte) {
	if len(p) >= solHeader && p[0] != 0 {
		b.push(s, payloadSOL, []byte{0, p[0], byte(len(p) - solHeader), solEnded}, nil)
	}
}

// keepsOrphans reports whether the payload stays active when its session ends.
func (b *BMC) keepsOrphans() bool { return b.solFault == SOLOrphan || b.fault == Pyghmi }
