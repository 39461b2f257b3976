// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"
	"unique"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"
)

func TestHandshakesAreRationed(t *testing.T) {
	b := onTable(t, func(c *Config) { c.Handshakes = 10 })
	for i := range byte(50) {
		p := b.peer(i)
		b.sh.forget(p.r)
		p.poll()
	}
	_, ids := b.handshakes(rmcp.PayloadOpenRequest)
	if len(ids) > 2 {
		t.Errorf("%d handshakes began at once: wanted one", len(ids))
	}
	b.wire.sent = nil
	b.advance(900 * time.Millisecond)
	_, ids = b.handshakes(rmcp.PayloadOpenRequest)
	slices.Sort(ids)
	if n := len(slices.Compact(ids)); n < 7 || n > 11 {
		t.Errorf("%d handshakes began in 0.9 s: wanted 9 or so", n)
	}
}

// A refused login stops all traffic until its time is over (accounts lock themselves).
func TestRefusedLogin(t *testing.T) {
	for _, c := range []struct {
		name   string
		refuse func(*table, *record)
	}{
		{"unknown user", func(b *table, r *record) { b.rakp2(r, 0x0d) }},
		{"privilege", func(b *table, r *record) { b.rakp2(r, 0x0a) }},
		{"password", func(b *table, r *record) { b.rakp2(r, 0) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := onTable(t, nil)
			p := b.peer(1)
			b.sh.forget(p.r)
			s := p.poll()
			b.openSession(p.r)
			c.refuse(b, p.r)
			var failed *bmc.Error
			if s.n != 1 || !errors.As(s.err, &failed) || !failed.Auth {
				t.Fatalf("the poll got %+v: wanted one refused login", s)
			}
			b.wire.sent = nil
			for range 20 {
				if s := p.poll(); s.n != 1 || !errors.As(s.err, &failed) || !failed.Auth {
					t.Fatalf("a poll meanwhile got %+v", s)
				}
				if c := p.mutate(bmc.On, bmctest.Permit{}); !(<-c.done).auth {
					t.Fatal("a call meanwhile was not told")
				}
				b.advance(10 * time.Second)
			}
			if len(b.wire.sent) != 0 {
				t.Errorf("%d packets were sent meanwhile: wanted none", len(b.wire.sent))
			}
			b.advance(5 * time.Minute)
			p.poll()
			if _, ids := b.handshakes(rmcp.PayloadOpenRequest); len(ids) != 1 {
				t.Errorf("%d handshakes after the back-off: wanted one", len(ids))
			}
		})
	}
}

// Handshakes are reused, and their random numbers come from a buffer. Neither may carry anything from one login to the next.
func TestEachLoginHasAFreshRandomNumber(t *testing.T) {
	b := onTable(t, nil)
	seen := map[[16]byte]bool{{}: true}
	for i := range byte(200) { // the buffer is filled several times
		p := b.peer(i)
		b.sh.forget(p.r)
		b.sh.startHandshake(p.r)
		b.openSession(p.r)
		h, sent := p.r.hs, b.wire.sent[len(b.wire.sent)-1].data
		random := [16]byte(sent[rmcp.HeaderSize+8:])
		if seen[random] {
			t.Fatalf("login %d sent the random number %x in RAKP 1: wanted a new one", i, random)
		}
		seen[random] = true
		if b.sh.endHandshake(p.r); *h != (rmcp.Handshake{}) {
			t.Fatal("an ended handshake still holds its login or its keys")
		}
	}
}

// openSession accepts Open Session.
func (b *table) openSession(r *record) {
	h := r.hs
	p := append([]byte{h.Tag, 0, 4, 0}, word(h.Own)...)
	p = append(p, word(0x4711)...)
	for kind, alg := range []byte{h.Suite.Auth, h.Suite.Integrity, h.Suite.Cipher} {
		p = append(p, byte(kind), 0, 0, 8, alg, 0, 0, 0)
	}
	buf := make([]byte, rmcp.MaxPacket)
	b.sh.packet(buf[:rmcp.Plain(buf, rmcp.PayloadOpenResponse, p)], r.Addr)
	if h.Phase != rmcp.PhaseRAKP2 {
		b.t.Fatalf("Open Session was not taken: phase %d", h.Phase)
	}
}

// rakp2 answers RAKP 1 with a status, or with a wrong key exchange code.
func (b *table) rakp2(r *record, status byte) {
	if status != 0 {
		b.refuse(r, rmcp.PayloadRAKP2, status)
		return
	}
	p := append([]byte{r.hs.Tag, 0, 0, 0}, word(r.hs.Own)...)
	p = append(p, make([]byte, 32+r.hs.Suite.Size)...)
	p[len(p)-1] = 1
	buf := make([]byte, rmcp.MaxPacket)
	b.sh.packet(buf[:rmcp.Plain(buf, rmcp.PayloadRAKP2, p)], r.Addr)
	b.sh.pump()
}

func TestNoFreeSlot(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	s := p.poll()
	c := p.mutate(bmc.On, bmctest.Permit{})
	b.refuse(p.r, rmcp.PayloadOpenResponse, 0x01)
	if s.n != 1 || s.err == nil || !strings.Contains(s.err.Error(), "no free session slot") {
		t.Fatalf("the poll got %+v", s)
	}
	b.wire.sent = nil
	if again := p.poll(); again.n != 1 || again.err == nil {
		t.Errorf("a poll meanwhile got %+v: wanted the same failure at once", again)
	}
	b.advance(19 * time.Second)
	if len(b.wire.sent) != 0 {
		t.Errorf("%d packets within the back-off: wanted none", len(b.wire.sent))
	}
	select {
	case o := <-c.done:
		t.Errorf("the call ended with %+v: wanted it to wait for its turn", o)
	default:
	}
	b.advance(42 * time.Second)
	if _, ids := b.handshakes(rmcp.PayloadOpenRequest); len(ids) == 0 {
		t.Error("no handshake after the back-off")
	}
}

// A caller that gives up while a BMC has no free slot gets that cause and advice; a caller that got a slot does not.
func TestNoFreeSlotIsTold(t *testing.T) {
	for name, refuse := range map[string]func(*table, *record){
		"Open Session answered 0x01": func(b *table, r *record) { b.refuse(r, rmcp.PayloadOpenResponse, 0x01) },
		"RAKP 1 answered 0x01":       func(b *table, r *record) { b.openSession(r); b.refuse(r, rmcp.PayloadRAKP2, 0x01) },
		"RAKP 1 answered 0x0b":       func(b *table, r *record) { b.openSession(r); b.refuse(r, rmcp.PayloadRAKP2, 0x0b) },
	} {
		b := onTable(t, nil)
		p := b.peer(1)
		b.sh.forget(p.r)
		tried := p.mutate(bmc.On, bmctest.Permit{})
		refuse(b, p.r)
		waits := p.status(time.Minute)
		s := p.poll()
		for who, err := range map[string]error{"the one that was refused": tried.late(ErrClosed), "one behind it": waits.late(ErrClosed), "a reading": s.err} {
			for _, want := range []string{"no free session slot", name, "ipmitool session info all"} {
				if err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("%s: %s is told %v: wanted %q in it", name, who, err, want)
				}
			}
		}
		if err := tried.late(ErrClosed); !errors.Is(err, ErrClosed) {
			t.Errorf("%s: why it ended is not told: %v", name, err)
		}
		for range 62 {
			if b.advance(time.Second); p.r.hs != nil {
				break
			}
		}
		if p.r.hs == nil {
			t.Fatalf("%s: no handshake after the back-off", name)
		}
		b.sh.wheel.clear(p.r)
		p.open()
		b.sh.opened(p.r, p.r.sess)
		if err := tried.late(ErrClosed); err != ErrClosed { //nolint:errorlint // it must be told alone
			t.Errorf("%s: after it got a slot: %v", name, err)
		}
	}
}

func TestSuiteFallsBackAndIsRemembered(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	p.poll()
	if p.r.hs.Suite.ID != 17 {
		t.Fatalf("suite %d was tried first: wanted 17", p.r.hs.Suite.ID)
	}
	b.refuse(p.r, rmcp.PayloadOpenResponse, 0x04)
	if p.r.hs == nil || p.r.hs.Suite.ID != 3 {
		t.Fatal("suite 3 was not tried next")
	}
	b.advance(20 * time.Second) // silence ends this poll, but not what was learnt
	if p.r.hs != nil {
		t.Fatal("still shaking hands")
	}
	b.wire.sent = nil
	p.r.fails = 0 // as if it had answered a probe
	p.poll()
	b.refuse(p.r, rmcp.PayloadOpenResponse, 0x11)
	if p.r.hs == nil && p.r.stage != idle {
		t.Error("stuck after both suites were refused")
	}
}

func TestSuiteOfTheNodeIsNotChanged(t *testing.T) {
	b := onTable(t, nil)
	r := b.sh.recordLocked(BMC{Addr: netip.MustParseAddrPort("192.0.2.9:623"), Login: unique.Make(rmcp.Login{User: "admin", Password: "password", Priv: rmcp.PrivAdmin, Suite: 17})})
	r.users = 1
	s := &one{}
	b.sh.request(&request{rec: r, sink: s})
	b.sh.pump()
	b.refuse(r, rmcp.PayloadOpenResponse, 0x11)
	if s.n != 1 || s.err == nil || r.hs != nil {
		t.Errorf("the poll got %+v: wanted a failure without another suite", s)
	}
}

func TestUnusedSessionIsReopened(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.advance(49 * time.Second)
	p.poll()
	p.deliver(p.answer(p.only(), 0, 1)) // still good
	b.advance(51 * time.Second)
	p.poll()
	q := p.only()
	if q.cmd != rmcp.CmdCloseSession {
		t.Errorf("%+v went out in the old session: wanted Close Session alone", q)
	}
	p.deliver(p.answer(q, 0))
	if _, ids := b.handshakes(rmcp.PayloadOpenRequest); len(ids) != 1 {
		t.Errorf("%d handshakes: wanted one", len(ids))
	}
}
