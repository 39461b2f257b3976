// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
)

// say hands over a handshake message from the record's BMC.
func (b *table) say(r *record, kind byte, p ...byte) {
	buf := make([]byte, rmcp.MaxPacket)
	b.sh.packet(buf[:rmcp.Plain(buf, kind, p)], r.Addr)
	b.sh.pump()
}

// A refusal may omit tag and session id: OpenBMC sends a full-length message with the status alone, OpenIPMI one of two bytes.
func TestARefusalWithoutTagAndSession(t *testing.T) {
	forms := map[string]func(r *record, status byte) []byte{
		"all there":  func(r *record, status byte) []byte { return append([]byte{r.hs.Tag, status, 0, 0}, word(r.hs.Own)...) },
		"no session": func(r *record, status byte) []byte { return []byte{r.hs.Tag, status, 0, 0, 0, 0, 0, 0} },
		"no tag":     func(r *record, status byte) []byte { return append([]byte{0, status, 0, 0}, word(r.hs.Own)...) },
		"empty":      func(_ *record, status byte) []byte { return append([]byte{0, status}, make([]byte, 38)...) },
		"two bytes":  func(r *record, status byte) []byte { return []byte{r.hs.Tag, status} },
	}
	for name, form := range forms {
		for _, status := range []byte{0x09, 0x0a, 0x0c, 0x0d, 0x0e, 0x0f, 0x12, 0x13, 0xc7} {
			b := onTable(t, nil)
			p := b.peer(1)
			b.sh.forget(p.r)
			s := p.poll()
			b.openSession(p.r)
			b.say(p.r, rmcp.PayloadRAKP2, form(p.r, status)...)
			if e := new(bmc.Error); s.n != 1 || !errors.As(s.err, &e) || !e.Auth || !strings.Contains(e.Error(), fmt.Sprintf("RAKP 1 answered 0x%02x", status)) {
				t.Errorf("RAKP 1, status %#x, %s: the reading got %+v: wanted a refused login", status, name, s)
			}
			b.wire.sent = nil
			b.advance(4 * time.Minute)
			if p.poll(); len(b.wire.sent) != 0 {
				t.Errorf("RAKP 1, status %#x, %s: the login was tried again", status, name)
			}
		}
		b := onTable(t, nil)
		p := b.peer(1)
		b.sh.forget(p.r)
		p.poll()
		b.say(p.r, rmcp.PayloadOpenResponse, form(p.r, 0x11)...)
		if p.r.hs == nil || p.r.hs.Suite.ID != 3 {
			t.Errorf("Open Session, %s: suite 3 was not tried next", name)
		}
	}
}

// A response for another session or message, or of another type, is dropped, even if it is a refusal.
func TestARefusalOfSomethingElse(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	s := p.poll()
	b.openSession(p.r)
	h := p.r.hs
	b.say(p.r, rmcp.PayloadRAKP2, append([]byte{h.Tag, 0x0d, 0, 0}, word(h.Own^1<<31)...)...)
	b.say(p.r, rmcp.PayloadRAKP2, append([]byte{h.Tag + 1, 0x0d, 0, 0}, word(h.Own)...)...)
	b.say(p.r, rmcp.PayloadRAKP4, 0, 0x0d, 0, 0, 0, 0, 0, 0)
	b.say(p.r, rmcp.PayloadOpenResponse, 0, 0x0d, 0, 0, 0, 0, 0, 0)
	b.say(p.r, rmcp.PayloadRAKP2, 0, 0, 0, 0, 0, 0, 0, 0)
	if s.n != 0 || p.r.hs != h || h.Phase != rmcp.PhaseRAKP2 {
		t.Errorf("the reading got %+v, the handshake is in phase %d: wanted it to go on", s, h.Phase)
	}
}

// Open Session names no user: whatever a BMC says there is about the cipher suite.
func TestASuiteIsRefusedInAnyWords(t *testing.T) {
	for status := 1; status < 0x16; status++ {
		if slices.Contains([]int{0x01, 0x02, 0x08, 0x0b}, status) { // no session slot, or a session that it has forgotten
			continue
		}
		b := onTable(t, nil)
		p := b.peer(1)
		b.sh.forget(p.r)
		s := p.poll()
		b.refuse(p.r, rmcp.PayloadOpenResponse, byte(status))
		if p.r.hs == nil || p.r.hs.Suite.ID != 3 {
			t.Errorf("status %#x: suite 3 was not tried next", status)
			continue
		}
		b.refuse(p.r, rmcp.PayloadOpenResponse, byte(status))
		if e := new(bmc.Error); s.n != 1 || !errors.As(s.err, &e) || e.Auth || !strings.Contains(e.Error(), "allow 17 or 3") {
			t.Errorf("status %#x to both: the reading got %+v", status, s)
		}
	}
}

// A BMC whose firmware no longer takes the suite that has worked until then gets the others.
func TestAKnownSuiteIsRefused(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	p.r.suite, p.r.flags = 1, p.r.flags|flagProven
	s := p.poll()
	for _, suite := range []byte{3, 17, 3} {
		if p.r.hs == nil || p.r.hs.Suite.ID != suite {
			t.Fatalf("suite %d was not tried in its turn", suite)
		}
		b.refuse(p.r, rmcp.PayloadOpenResponse, 0x11)
	}
	if s.n != 1 || s.err == nil {
		t.Errorf("the reading got %+v: wanted a failure once all were refused", s)
	}
}

// Firmware that offers suite 17 and cannot do it leaves the code of RAKP 2 empty, whatever the password. That is no wrong password.
func TestAnEmptyCodeIsNoWrongPassword(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	s := p.poll()
	empty := func() {
		b.openSession(p.r)
		b.say(p.r, rmcp.PayloadRAKP2, append(append([]byte{p.r.hs.Tag, 0, 0, 0}, word(p.r.hs.Own)...), make([]byte, 32+p.r.hs.Suite.Size)...)...)
	}
	if empty(); p.r.hs == nil || p.r.hs.Suite.ID != 3 || s.n != 0 {
		t.Fatalf("suite 3 was not tried next; the reading got %+v", s)
	}
	if empty(); s.n != 1 || !denied(s.err) {
		t.Errorf("both codes were empty, and the reading got %+v: wanted the login to be left alone", s)
	}
}

// The answers to RAKP 1 and 3 may take five seconds. Only then follows a copy, within the same login.
func TestLoginMessagesAreSentAgainLate(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	s := p.poll()
	for _, kind := range []byte{rmcp.PayloadRAKP1, rmcp.PayloadRAKP3} {
		if kind == rmcp.PayloadRAKP1 {
			b.openSession(p.r)
		} else {
			p.r.hs.Phase = rmcp.PhaseRAKP4
			p.r.hs.Size = rmcp.Plain(p.r.hs.Packet[:], rmcp.PayloadRAKP3, make([]byte, 40))
			b.sh.sendHandshake(p.r, true)
		}
		b.advance(5 * time.Second)
		_, ids := b.handshakes(kind)
		if h := p.r.hs; len(ids) != 1 || h == nil || s.n != 0 {
			t.Fatalf("message %#x was sent %d times in 5 s, the reading got %+v: wanted one that is still waited for", kind, len(ids), s)
		}
	}
	first := p.r.hs.Tag
	b.advance(4 * time.Second)
	if _, ids := b.handshakes(rmcp.PayloadRAKP3); len(ids) != 2 || p.r.hs.Tag == first {
		t.Fatalf("RAKP 3 was sent %d times: wanted a copy with a tag of its own", len(ids))
	}
	b.say(p.r, rmcp.PayloadRAKP4, append([]byte{p.r.hs.Tag, 0x0f, 0, 0}, word(p.r.hs.Own)...)...) // the first one has opened the session
	if b.advance(time.Second); s.n != 0 || p.r.hs == nil || p.r.hs.Phase != rmcp.PhaseOpen {
		t.Error("no other handshake after the copy was turned down")
	}
}

// Some BMCs leave the message tag out of each answer. The session id and the codes prove enough.
func TestAnswersWithoutTag(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	p.poll()
	h := p.r.hs
	open := append([]byte{0, 0, 4, 0}, word(h.Own)...)
	open = append(open, word(0x4711)...)
	for kind, alg := range []byte{h.Suite.Auth, h.Suite.Integrity, h.Suite.Cipher} {
		open = append(open, byte(kind), 0, 0, 8, alg, 0, 0, 0)
	}
	if b.say(p.r, rmcp.PayloadOpenResponse, open...); h.Phase != rmcp.PhaseRAKP2 {
		t.Fatalf("phase %d after Open Session Response without tag", h.Phase)
	}
	guid, remote := make([]byte, 16), make([]byte, 16)
	rakp2 := append(append(append([]byte{0, 0, 0, 0}, word(h.Own)...), remote...), guid...)
	rakp2 = append(rakp2, authCode(h.Suite, []byte(h.Login.Password), word(h.Own), word(h.BMC), h.Console[:], remote, guid, []byte{h.Login.Priv | 0x10, byte(len(h.Login.User))}, []byte(h.Login.User))...)
	if b.say(p.r, rmcp.PayloadRAKP2, rakp2...); h.Phase != rmcp.PhaseRAKP4 {
		t.Errorf("phase %d after RAKP 2 without tag", h.Phase)
	}
}

// Some BMCs ignore an unknown user and count a failed login. On a lossy network silence proves nothing, and if the login worked
// before, the BMC is first assumed to be busy.
func TestSilentRefusals(t *testing.T) {
	for _, x := range []struct {
		name       string
		letIn      bool
		lost       bool // the first Open Session
		most       int  // logins in three minutes
		taken      bool // the logins pause
		perRequest int  // logins of a request after that
	}{
		{"never let in", false, false, mostMute, true, mostMute},
		{"let in before", true, false, mostMuteSince + 1, true, mostMute}, // one ends with its request, and says nothing
		{"packets are lost", false, true, 3 * 60 / 7, false, 0},           // each has 7 s for its answer
	} {
		t.Run(x.name, func(t *testing.T) {
			b := onTable(t, nil)
			p := b.peer(1)
			b.sh.forget(p.r)
			if x.letIn {
				p.r.letIn = b.sh.now
			}
			logins := 0
			run := func(span time.Duration) {
				for end := b.sh.now + int64(span); b.sh.now < end; b.advance(100 * time.Millisecond) {
					if r := p.r; r.stage == handshaking && r.hs.Phase == rmcp.PhaseOpen && (!x.lost || r.try > 1) {
						b.openSession(r)
					}
					_, named := b.handshakes(rmcp.PayloadRAKP1)
					logins, b.wire.sent = logins+len(named), nil
				}
			}
			var c *Call
			for range 3 {
				c = p.until(&Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus, Data: nil}}, time.Minute)
				run(time.Minute + time.Second)
			}
			o, ended := c.ending()
			if !ended || o.auth || errors.Is(o.err, errMute) != x.taken || logins > x.most || logins < min(x.most, 3) && !x.taken {
				t.Errorf("%d logins, and it ended (%v) with %+v: wanted %d at most, and a pause: %v", logins, ended, o, x.most, x.taken)
			}
			if !x.taken {
				return
			}
			logins = 0
			p.until(&Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus, Data: nil}, By: "somebody"}, time.Minute)
			if run(time.Minute + time.Second); logins != x.perRequest {
				t.Errorf("%d logins for a person's request afterwards: wanted %d", logins, x.perRequest)
			}
		})
	}
}

// A BMC that does not know the session which it has just opened is not asked a dozen times a minute: it may count that.
func TestABMCThatForgetsEachHandshake(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	c := p.until(&Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus, Data: nil}}, time.Minute)
	tries := 0
	for range 60 {
		if p.r.hs != nil && p.r.hs.Phase == rmcp.PhaseOpen {
			b.openSession(p.r)
			b.refuse(p.r, rmcp.PayloadRAKP2, 0x08)
			tries++
		}
		b.advance(time.Second)
	}
	if o, ended := c.ending(); !ended || o.auth || !errors.Is(o.err, rmcp.ErrRestart) {
		t.Errorf("it ended (%v) with %+v", ended, o)
	}
	if tries < 2 || tries > 4 {
		t.Errorf("%d logins in a minute: wanted two to four", tries)
	}
}
