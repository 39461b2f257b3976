// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sim

import (
	"bytes"
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"strings"
	"time"
)

// RMCP+ status codes (IPMI 13.24).
const (
	statusNoResources   = 0x01
	statusBadSession    = 0x02
	statusBadRole       = 0x09
	statusRoleTooHigh   = 0x0a
	statusBadName       = 0x0d
	statusBadCheck      = 0x0f
	statusBadParameter  = 0x12
	statusNoSuite       = 0x11
	statusBadPayload    = 0x03
	handshakeMaxNameLen = 16
	nameOnly            = 0x10 // of the role byte: look the user up by name alone (IPMI 13.20)
)

// replyHead writes the eight bytes that begin every answer of a handshake, and returns their number. A refusal has no more.
func replyHead(out []byte, tag, status byte, console uint32) int {
	copy(out, []byte{tag, status, 0, 0})
	le.PutUint32(out[4:], console)
	return 8
}

// open answers an Open Session request (IPMI 13.17, 13.18).
func (b *BMC) open(p, out []byte) int {
	if len(p) < 32 {
		return 0
	}
	refuse := func(status byte) int { return replyHead(out, p[0], status, le.Uint32(p[4:])) }
	if p[8] != 0 || p[16] != 1 || p[24] != 2 {
		return refuse(statusBadPayload)
	}
	auth, integrity, conf := p[12]&0x3f, p[20]&0x3f, p[28]&0x3f
	var chosen *suite
	for i := range suites {
		if suites[i].auth == auth && suites[i].integrity == integrity && conf == 1 {
			chosen = &suites[i]
		}
	}
	if p[11] == 0 && p[19] == 0 && p[27] == 0 { // null algorithms: ours to choose
		chosen = &suites[len(suites)-1]
	}
	if chosen == nil {
		return refuse(statusNoSuite)
	}
	if status := suite17Refused[b.fault]; status != 0 && chosen == &suites[1] {
		return refuse(status)
	}
	if b.fault == Suite17Only && chosen != &suites[1] {
		return refuse(statusNoResources)
	}
	asked := p[1] & 0xf
	priv := cmp.Or(asked, privAdmin)
	if !b.room() || b.fault == Full { // the same request once more takes a slot of its own: BMCs do not compare
		return refuse(statusNoResources)
	}
	b.lastID++
	s := &session{id: uint32(b.index)<<12 ^ b.lastID<<1 | 1, console: le.Uint32(p[4:]), suite: chosen, asked: asked, maxPriv: priv, last: time.Now()}
	for b.find(s.id) != nil || s.id == 0 {
		s.id += 2
	}
	b.sessions = append(b.sessions, s)
	copy(out, []byte{p[0], 0, priv, 0})
	copy(out[4:8], p[4:8])
	le.PutUint32(out[8:], s.id)
	copy(out[12:36], []byte{0, 0, 0, 8, chosen.auth, 0, 0, 0, 1, 0, 0, 8, chosen.integrity, 0, 0, 0, 2, 0, 0, 8, 1, 0, 0, 0})
	return 36
}

// rakp1 answers RAKP Message 1 by Message 2 (IPMI 13.20, 13.21).
func (b *BMC) rakp1(p, out []byte) int {
	if len(p) < 28 || len(p) < 28+int(p[27]) {
		return 0
	}
	s := b.find(le.Uint32(p[4:]))
	if s == nil || s.active {
		return b.deny(out, p[0], statusBadSession, 0)
	}
	refuse := func(status byte) int {
		b.drop(s.id)
		return b.deny(out, p[0], status, s.console)
	}
	if p[27] > handshakeMaxNameLen {
		return refuse(statusBadName)
	}
	role, user := p[24], p[28:28+int(p[27])]
	name := string(user)
	if b.fault == Intel20 { // it knows the whole field only
		name = strings.TrimRight(name, "\x00")
		if len(user) < handshakeMaxNameLen {
			name = ""
		}
	}
	if b.account.unproven && s.user == nil { // a copy within its session is the same login
		b.countRefusal()
	}
	switch {
	case b.lockedOut():
		b.account.count(false)
		return refuse(statusBadName)
	case name != b.f.cfg.User && b.fault == MuteLogin:
		b.badLogin()
		b.drop(s.id)
		return 0
	case name != b.f.cfg.User:
		b.badLogin()
		return refuse(b.unknownName(name))
	case role&0xf > privAdmin || role&0xf == 0:
		return refuse(statusBadRole)
	case role&0xf > privOperator && b.fault == OperatorRole:
		return refuse(b.any(statusBadRole, statusBadName))
	case role&0xf > s.maxPriv:
		return refuse(statusRoleTooHigh)
	}
	// Each request gets a random number of its own, as from OpenBMC: a client that sends it again because the answer is late, and then
	// uses the first answer, has a stale number.
	copy(s.rc[:], p[8:24])
	b.account.unproven = true
	s.role, s.user = role, append([]byte{}, user...)
	_, _ = rand.Read(s.rm[:]) // never fails
	s.last = time.Now()
	guid := b.guid()
	replyHead(out, p[0], 0, s.console)
	copy(out[8:24], s.rm[:])
	copy(out[24:40], guid[:])
	ids := le.AppendUint32(le.AppendUint32(nil, s.console), s.id)
	m := s.suite.mac(b.password(), ids, s.rc[:], s.rm[:], guid[:], []byte{b.hashed(s), byte(len(s.user))}, s.user)
	switch {
	case b.fault == Supermicro20 || b.fault == Sun20:
		m = append(m, 0)
	case b.fault == Suite17Empty && s.suite == &suites[1]:
		clear(m)
	}
	return 40 + copy(out[40:], m)
}

// hashed is the role byte that goes into keys and codes: RAKP 1 has it (IPMI 13.31).
func (b *BMC) hashed(s *session) byte {
	if b.fault == Sun20 || b.fault == Intel20 {
		return s.role&^0xf | s.asked
	}
	return s.role
}

// rakp3 answers RAKP Message 3 by Message 4 (IPMI 13.22, 13.23); the session is open then.
func (b *BMC) rakp3(p, out []byte) int {
	if len(p) < 8 {
		return 0
	}
	s := b.find(le.Uint32(p[4:]))
	if s == nil || s.user == nil {
		return b.deny(out, p[0], statusBadSession, 0)
	}
	reject := func() {
		b.badLogin()
		if !s.active { // only a client with the password may end a live session
			b.drop(s.id)
		}
	}
	if p[1] != 0 { // the console found our code wrong: it has another password
		reject()
		return 0
	}
	role, user := b.hashed(s), s.user
	if b.fault == Intel20 {
		role, user = role&^nameOnly, bytes.TrimRight(user, "\x00")
	}
	want := s.suite.mac(b.password(), s.rm[:], le.AppendUint32(nil, s.console), []byte{role, byte(len(user))}, user)
	if !hmac.Equal(want, p[8:]) {
		reject()
		return replyHead(out, p[0], statusBadCheck, s.console)
	}
	// A retransmission derives new keys from the previous ones, as in OpenBMC, which breaks an established session.
	s.sik = append(s.integrityKey(b.password(), b.hashed(s)), s.sik...)
	s.keys(s.sik)
	b.badLogins = 0
	b.account.count(true)
	if !s.active {
		s.active, s.last = true, time.Now()
		s.priv = min(privUser, s.role&0xf) // a session starts as user (IPMI 22.18)
	}
	guid := b.guid()
	icv := s.suite.mac(s.sik, s.rc[:], le.AppendUint32(nil, s.id), guid[:])
	replyHead(out, p[0], 0, s.console)
	return 8 + copy(out[8:], icv[:s.suite.authLen])
}
