// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/ipmi/rmcp"
	"ferrite/node"
)

// login ends the handshake that is under way.
func (p *peer) login() {
	p.b.t.Helper()
	if p.r.stage != handshaking {
		p.b.t.Fatalf("stage %d: wanted a handshake", p.r.stage)
	}
	p.b.wire.sent = nil
	p.b.sh.wheel.clear(p.r)
	p.open()
	p.b.sh.opened(p.r, p.r.sess)
}

// traffic is what a BMC has got besides readings. lost counts the packets in sessions that it had dropped.
type traffic struct{ logins, keepAlives, logouts, lost int }

// readEvery makes n readings of a BMC that drops a session after timeout, and waits an interval after each.
func (p *peer) readEvery(interval, timeout time.Duration, n int) (got traffic) {
	p.b.t.Helper()
	for range n {
		reading := p.poll()
		for range interval / tick {
			p.serve(timeout, &got)
			p.b.advance(tick)
		}
		require.Equal(p.b.t, one{n: 1, state: node.PowerOn}, *reading)
	}
	return got
}

// serve answers what was sent.
func (p *peer) serve(timeout time.Duration, got *traffic) {
	if p.r.stage == handshaking {
		got.logins++
		p.login()
	}
	if len(p.b.wire.sent) == 0 {
		return
	}

	for _, q := range p.took() {
		switch {
		case time.Duration(p.b.sh.now-p.r.lastUse) >= timeout:
			got.lost++
			continue
		case q.cmd == rmcp.CmdCloseSession:
			got.logouts++
		case q.netfn == rmcp.NetApp && q.cmd == rmcp.CmdDeviceID:
			got.keepAlives++
		}
		p.deliver(p.answer(q, 0, 1))
	}
}

// A BMC that forgets sessions early gets its keep-alives sooner, or a session for each reading, for some hours.
func TestBMCsThatForgetSoonAreLearnt(t *testing.T) {
	for _, x := range []struct {
		interval, timeout time.Duration
		want              traffic
	}{
		{45 * time.Second, 30 * time.Second, traffic{keepAlives: 2}},
		{time.Minute, 30 * time.Second, traffic{keepAlives: 2}},
		{3 * time.Minute, 30 * time.Second, traffic{logins: 1, logouts: 1}},
		{45 * time.Second, 5 * time.Second, traffic{logins: 1, logouts: 1}},
	} {
		b := onTable(t, nil)
		p := b.peer(1)
		p.readEvery(x.interval, x.timeout, 6)
		require.Equal(t, x.want, p.readEvery(x.interval, x.timeout, 1), "%+v", x)

		b.advance(shortTime)
		p.readEvery(45*time.Second, time.Minute, 2)
		require.Zero(t, p.readEvery(45*time.Second, time.Minute, 2), "%+v", x)
	}
}

func TestOneForgottenSessionIsChance(t *testing.T) {
	p := onTable(t, nil).peer(1)
	p.readEvery(45*time.Second, time.Minute, 1)
	for range 3 {
		require.Equal(t, 1, p.readEvery(45*time.Second, 30*time.Second, 1).logins)
		require.Zero(t, p.readEvery(45*time.Second, time.Minute, 1))
	}
}
