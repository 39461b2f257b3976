// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"fmt"
	"net/netip"

	"ferrite/bmc/ipmi/rmcp"
)

// A BMC that gave no answer at all is probed outside a session first: two datagrams that take no session slot show whether its IPMI
// stack lives. Every fourth time the session is tried nevertheless, for BMCs that ignore probes.
const (
	probeTries  = 2
	probeTrust  = 4
	probeHeader = 14 // RMCP, authentication type, sequence, session, length
)

// doubtful reports whether a probe should precede a background handshake.
func (sh *shard) doubtful(r *record) bool {
	if r.cur != nil && !r.cur.Slow || r.Login.Value().Quirks&rmcp.QuirkNoProbe != 0 || sh.probing[r.Addr] != nil {
		return false
	}
	return r.has(flagDoubt) || !r.has(flagFresh) && r.fails > 0 && r.fails%probeTrust != 0
}

func (sh *shard) startProbe(r *record) {
	r.stage, r.try = probing, 0
	r.flags &^= flagDoubt
	sh.renumber(r)
	sh.probing[r.Addr] = r
	sh.sendProbe(r)
}

// renumber draws another rqSeq for the next probe or greeting.
func (sh *shard) renumber(r *record) { r.probe = (r.probe + 1 + byte(sh.rng.UintN(62))) & 0x3f }

// putCapabilitiesRequest writes Get Channel Authentication Capabilities (IPMI v2.0, section 22.13), and returns its size.
func putCapabilitiesRequest(b []byte, rqSeq, privilege byte) int {
	const thisChannel = 0x8e // with the data of v2.0
	clear(b[:probeHeader])
	b[0], b[2], b[3] = 0x06, 0xff, 0x07
	n := rmcp.PutMessage(b[probeHeader:], rmcp.NetApp, rmcp.CmdAuthCaps, rqSeq, []byte{thisChannel, privilege})
	b[probeHeader-1] = byte(n)
	return probeHeader + n
}

func (sh *shard) askCapabilities(r *record, from port) {
	sock := sh.socks[from]
	sock.push(putCapabilitiesRequest(sock.room(), r.probe, r.Login.Value().Priv), r.Addr)
	sh.stats.sent.Add(1)
}

func (sh *shard) sendProbe(r *record) {
	sh.askCapabilities(r, probePort)
	sh.stats.probes.Add(1)
	wait := sh.cfg.Timeouts[min(int(r.try), len(sh.cfg.Timeouts)-1)]
	r.try++
	sh.wheel.set(r, sh.now, sh.within(r.cur, sh.jittered(wait)))
}

func (sh *shard) probeTimer(r *record) {
	switch {
	case r.cur != nil && sh.over(r.cur):
		sh.endProbe(r)
		sh.endJob(r, withdrawn(r.cur))
		return
	case r.try < probeTries:
		sh.sendProbe(r)
		return
	}
	sh.endProbe(r)
	err := sh.unanswered(r, "a ping")
	if r.fails > 0 { // otherwise it has sent invalid packets, so it is there
		err = fmt.Errorf("the BMC does not answer: check its address, power and network (%w)", err)
	}
	sh.fail(r, err)
	sh.failPolls(r, err)
}

// capabilitiesPacket handles the response to a probe or a greeting. Nothing proves its origin; all that follows is a handshake.
func (sh *shard) capabilitiesPacket(b []byte, from netip.AddrPort) rmcp.Reason {
	if len(b) < probeHeader || int(b[probeHeader-1]) > len(b)-probeHeader {
		return rmcp.DropVersion
	}
	p, ok := rmcp.ParseReply(b[probeHeader:probeHeader+int(b[probeHeader-1])], false)
	if !ok || p.NetFn != rmcp.NetApp|1 || p.Cmd != rmcp.CmdAuthCaps {
		return rmcp.DropVersion
	}

	delete(sh.owesGreeting, from)
	if sh.greetingAnswered(from, p.RqSeq) {
		return rmcp.Accepted
	}

	r := sh.probing[from]
	if r == nil || r.stage != probing || p.RqSeq != r.probe {
		return rmcp.DropVersion
	}
	sh.at = r
	sh.endProbe(r)
	sh.wheel.clear(r)
	r.fails = 0
	r.stage = idle
	sh.proceed(r)
	return rmcp.Accepted
}

// endProbe forgets the probe.
func (sh *shard) endProbe(r *record) {
	if sh.probing[r.Addr] == r {
		delete(sh.probing, r.Addr)
	}
}
