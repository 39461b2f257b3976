// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unique"

	"ferrite/bmc"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// sibling makes a peer at the same BMC under another login.
func (p *peer) sibling(user string) *peer {
	r := p.b.sh.recordLocked(BMC{Addr: p.r.Addr, Login: unique.Make(rmcp.Login{User: user, Password: "password", Priv: 4})})
	r.users = 1
	return &peer{b: p.b, r: r}
}

// openRequests counts the logins that were begun since the last call.
func (b *table) openRequests() int {
	_, ids := b.handshakes(rmcp.PayloadOpenRequest)
	b.wire.sent = nil
	return len(ids)
}

// rested expects a reading that was answered without a packet; denied = for a refused login.
func (b *table) rested(s *one, denied bool) *bmc.Error {
	b.t.Helper()
	var e *bmc.Error
	if s.n != 1 || !errors.As(s.err, &e) || !e.Unasked || e.Auth != denied || b.openRequests() != 0 {
		b.t.Fatalf("the poll got %+v: wanted one that was not asked", s)
	}
	return e
}

// refuseUser refuses the login in progress.
func (p *peer) refuseUser() {
	p.b.openSession(p.r)
	p.b.rakp2(p.r, 0x0d)
}

// A refusal in a node's record applies in the next process, which keeps the remaining back-off.
func TestARefusalOutlivesTheProcess(t *testing.T) {
	for name, c := range map[string]struct {
		ago   time.Duration
		times int           // 0 = the record has no refusal
		rest  time.Duration // wanted
	}{
		"once, just now":     {0, 1, 5 * time.Minute},
		"once, an hour ago":  {time.Hour, 1, 0},
		"twice, an hour ago": {time.Hour, 2, 3 * time.Hour},
		"five times":         {time.Hour, 5, 3 * time.Hour},
		"twice, to come":     {-100 * time.Hour, 2, 4 * time.Hour}, // the clock was set back
		"nothing":            {0, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var known *node.Refusal
				if c.times > 0 {
					known = &node.Refusal{At: time.Now().Add(-c.ago), Times: c.times}
				}
				b := onTable(t, nil)
				p := b.peer(1)
				b.sh.forget(p.r)
				p.r.lastUse = 0
				b.sh.request(&request{rec: p.r, known: known})
				if c.rest > 0 {
					if e := b.rested(p.poll(), true); e.Refused != known {
						t.Errorf("the reading reports %+v: wanted what the record says, so that nothing is written", e.Refused)
					}
					b.advance(c.rest - tick)
					b.rested(p.poll(), true)
					b.advance(tick)
				}
				if p.poll(); b.openRequests() != 1 {
					t.Fatal("no login after the rest")
				}
				p.r.hs = nil
			})
		})
	}
}

// A user's command may retry the login, and an old record does not override a newer result.
func TestAnOldRecordIsNoNews(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	old := &node.Refusal{At: time.Now(), Times: 2}
	b.sh.request(&request{rec: p.r, known: old}) // a session is open
	if p.r.last != nil || p.r.heldTill != 0 {
		t.Error("a login that is let in rests because of an old record")
	}
	b.sh.forget(p.r)
	p.r.lastUse = 0
	c := &Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus, Data: nil}, Known: old, done: make(chan outcome, 1)}
	b.sh.request(&request{rec: p.r, call: c})
	b.sh.pump()
	if o := <-c.done; !o.auth || !o.unasked || b.openRequests() != 0 {
		t.Errorf("a command of the conductor itself got %+v: wanted a refusal without a packet", o)
	}
	c = &Call{Request: c.Request, Known: old, By: "somebody", done: make(chan outcome, 1)}
	b.sh.request(&request{rec: p.r, call: c})
	b.sh.pump()
	if b.openRequests() != 1 {
		t.Error("somebody insisted, and was not heard")
	}
}

// All logins of a BMC share a budget of two refusals an hour: it may lock by source address.
func TestABudgetOfRefusalsForABMC(t *testing.T) {
	b := onTable(t, nil)
	one := b.peer(1)
	b.sh.forget(one.r)
	one.r.lastUse = 0
	two, three, good := one.sibling("two"), one.sibling("three"), one.sibling("good")
	for _, p := range []*peer{one, two} {
		p.poll()
		p.refuseUser()
		b.wire.sent = nil
	}
	b.rested(three.poll(), false)
	b.advance(time.Hour - time.Second)
	b.rested(three.poll(), false)
	b.rested(one.poll(), false) // its five minutes are over, but this would be the third refusal
	b.advance(2 * time.Second)
	if three.poll(); b.openRequests() != 1 {
		t.Fatal("no login after the hour")
	}
	three.refuseUser()
	if one.poll(); b.openRequests() != 1 {
		t.Fatal("no second login in the next hour")
	}
	b.sh.opened(one.r, rmcp.NewSession(rmcp.Suites[17], sik, one.r.hs.Own, 0x4711)) // its refusals no longer count
	// It waits for its turn.
	if s := good.poll(); s.n != 0 {
		t.Errorf("one refusal in the hour keeps others away: %+v", s)
	}
}

// A call that waits for another login's job says so, as long as the BMC answers that one; of a silent BMC it says nothing.
func TestACallTellsOfABusyBMC(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	q := p.sibling("two")
	p.poll()
	c := &Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus, Data: nil}, done: make(chan outcome, 1)}
	b.sh.request(&request{rec: q.r, call: c})
	b.sh.pump()
	if err := c.late(errors.New("late")); !errors.Is(err, bmc.ErrBusy) {
		t.Errorf("while the BMC is asked under the other login: %v", err)
	}
	b.advance(4 * time.Second)
	if err := c.late(errors.New("late")); errors.Is(err, bmc.ErrBusy) {
		t.Errorf("while the BMC is silent: %v", err)
	}
}

// asks makes a call for a user request, or an internal one if by is nil.
func (p *peer) asks(by any, look bool) *Call {
	c := &Call{Request: rmcp.Request{NetFn: rmcp.NetChassis, Cmd: rmcp.CmdChassisStatus, Data: nil}, By: by, Look: look, done: make(chan outcome, 1)}
	p.b.sh.request(&request{rec: p.r, call: c})
	p.b.sh.pump()
	return c
}

// Each user request tries a refused login once. The conductor's own work stays in back-off.
func TestEachRequestHasOneTry(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	p.poll()
	p.refuseUser()
	b.wire.sent = nil
	for _, who := range []string{"first", "second", "third"} {
		c := p.asks(who, false)
		if b.openRequests() != 1 {
			t.Fatalf("the %s request was not tried", who)
		}
		b.rested(p.poll(), true)
		p.refuseUser()
		b.wire.sent = nil
		if o := <-c.done; !o.auth || o.unasked {
			t.Errorf("the %s request got %+v: wanted the BMC's refusal", who, o)
		}
		if o := <-p.asks(who, false).done; !o.auth || !o.unasked || b.openRequests() != 0 || !strings.Contains(o.err.Error(), "It is tried again from") {
			t.Errorf("the next command of the %s request got %+v: wanted to hear when it is tried again", who, o)
		}
	}
	if o := <-p.asks(nil, false).done; !o.unasked {
		t.Errorf("a command of our own got %+v", o)
	}
	c := p.asks("fourth", false)
	p.letIn()
	p.deliver(p.answer(p.only(), 0, 1))
	if o := <-c.done; o.err != nil || p.r.last != nil {
		t.Errorf("after the login was put right on the BMC: %+v, refusals %+v", o, p.r.last)
	}
	if s := p.poll(); s.n != 0 {
		t.Errorf("a reading after it got %+v: wanted it to be sent", s)
	}
}

// letIn accepts the login that is being tried.
func (p *peer) letIn() {
	p.b.openSession(p.r)
	p.b.sh.wheel.clear(p.r)
	p.open()
	p.b.wire.sent = nil
	p.b.sh.opened(p.r, p.r.sess)
}

// A read-only caller may be a script that never ends: it has no more tries than readings have.
func TestLooksAreRationed(t *testing.T) {
	b := onTable(t, nil)
	p := b.peer(1)
	b.sh.forget(p.r)
	p.poll()
	p.refuseUser()
	p.asks("first", true)
	p.refuseUser()
	b.wire.sent = nil
	for i := range 10 {
		if o := <-p.asks(i, true).done; !o.unasked || b.openRequests() != 0 {
			t.Fatalf("look %d after two refusals got %+v", i, o)
		}
	}
	if p.asks("somebody", false); b.openRequests() != 1 {
		t.Error("a command is not tried after looks were")
	}
}
