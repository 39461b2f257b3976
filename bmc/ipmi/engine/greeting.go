// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"

	"ferrite/bmc/ipmi/rmcp"
)

// A login begins as ipmitool's does, with Get Channel Authentication Capabilities: the greeting. Only that makes pyghmi forget the
// previous session of a source port. What the BMC answers does not matter, and a refusal will do.
//
// pyghmi crashes if it has stalled, and then finds a greeting and a further packet from the port of a session. So a greeting is sent
// once, and its port stays silent until the BMC has answered it or a later request. Meanwhile logins go without a greeting, from
// ungreetedPort. That also serves the BMCs that ignore greetings.

// greet sends the first packet of the record's handshake.
func (sh *shard) greet(r *record) {
	r.port = sh.freePort(r.Addr)
	switch {
	case r.Login.Value().Quirks&rmcp.QuirkNoProbe != 0:
		sh.endGreeting(r, r.port)
	case sh.owesGreeting[r.Addr]:
		sh.endGreeting(r, ungreetedPort)
	default:
		r.flags |= flagGreeting
		sh.owesGreeting.add(r.Addr)
		sh.wheel.set(r, sh.now, sh.within(r.cur, sh.jittered(sh.cfg.Timeouts[0])))
		sh.renumber(r)
		sh.askCapabilities(r, r.port)
	}
}

// endGreeting goes on with Open Session.
func (sh *shard) endGreeting(r *record, from port) {
	r.flags &^= flagGreeting
	r.port = from
	sh.sendHandshake(r, true)
}

// isGreeting reports whether a login waits for the answer to its greeting.
func (sh *shard) isGreeting(a netip.AddrPort) bool {
	r := sh.handshakes[a]
	return r != nil && r.has(flagGreeting)
}

// greetingAnswered handles the answer to a greeting, and reports whether it belongs to a login that is under way.
func (sh *shard) greetingAnswered(from netip.AddrPort, rqSeq byte) bool {
	r := sh.handshakes[from]
	loggingIn := r != nil && r.stage == handshaking
	if !loggingIn || rqSeq != r.probe || sh.arrival == probePort {
		return false
	}

	sh.at = r
	switch {
	case r.has(flagGreeting):
		sh.endGreeting(r, r.port)
	case r.hs.Phase == rmcp.PhaseOpen: // the answer is late, but in time for the next try
		r.port = sh.arrival
	}
	return true
}
