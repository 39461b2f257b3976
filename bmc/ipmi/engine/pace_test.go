// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"net/netip"
	"testing"
	"time"
	"unique"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"

	"ferrite/bmc"
)

// probes counts the sessionless probes that were sent.
func (b *table) probes() int {
	n := 0
	for _, d := range b.wire.sent {
		if len(d.data) > probeHeader && d.data[4] == 0 {
			n++
		}
	}
	return n
}

// peerAt makes a BMC with an open session anywhere.
func (b *table) peerAt(a string) *peer {
	k := BMC{Addr: netip.AddrPortFrom(netip.MustParseAddr(a), 623), Login: unique.Make(rmcp.Login{User: "admin", Password: "password", Priv: 4})}
	r := b.sh.recordLocked(k)
	r.users = 1
	p := &peer{b: b, r: r}
	p.open()
	return p
}

// statuses counts the readings that left since the last call.
func (b *table) statuses(peers []*peer) int {
	n := 0
	for _, p := range peers {
		for _, q := range p.took() {
			if q.cmd == rmcp.CmdChassisStatus {
				n++
				p.deliver(p.answer(q, 0, 1))
			}
		}
	}
	return n
}

// pass lets time pass while BMCs answer, and counts the readings that left.
func (b *table) pass(d time.Duration, peers []*peer) int {
	n := 0
	for ; d > 0; d -= 100 * time.Millisecond {
		b.advance(100 * time.Millisecond)
		n += b.statuses(peers)
	}
	return n
}

// A subnet is read at its rate, with a second's worth at once; another subnet does not wait for it.
func TestReadingsOfASubnetAreSpread(t *testing.T) {
	b := onTable(t, func(c *Config) { c.Shards, c.SubnetRate = 1, 10 })
	var peers []*peer
	for i := range 60 {
		peers = append(peers, b.peer(byte(i+1)))
	}
	other := b.peerAt("198.51.100.1")
	for _, p := range peers {
		p.poll()
	}
	if n := b.statuses(peers); n != 10 {
		t.Fatalf("%d readings left at once: wanted a second's worth, 10", n)
	}
	if other.poll(); len(other.took()) != 1 {
		t.Error("a reading in another subnet waited")
	}
	total := 10
	for s := range 5 {
		n := b.pass(time.Second, peers)
		if total += n; n < 9 || n > 11 {
			t.Errorf("%d readings left in second %d: wanted 10", n, s+1)
		}
	}
	if total += b.pass(time.Second, peers); total != 60 || b.sh.inflight != 1 { // the other one's
		t.Errorf("%d of 60 readings left, %d in flight", total, b.sh.inflight)
	}
	if b.sh.stats.paced.Load() == 0 {
		t.Error("nobody was counted as waiting")
	}
}

// The global rate is one limit over all subnets.
func TestReadingsOfAllAreSpread(t *testing.T) {
	b := onTable(t, func(c *Config) { c.Shards, c.Rate = 1, 20 })
	var peers []*peer
	for _, a := range []string{"192.0.2.", "198.51.100.", "203.0.113."} {
		for _, i := range []string{"1", "2", "3", "4", "5", "6", "7", "8", "9", "10"} {
			peers = append(peers, b.peerAt(a+i))
		}
	}
	for _, p := range peers {
		p.poll()
	}
	if n := b.statuses(peers); n != 20 {
		t.Errorf("%d readings left at once: wanted 20", n)
	}
	if n := b.pass(600*time.Millisecond, peers); n != 10 {
		t.Errorf("%d more left in 600 ms: wanted the other 10", n)
	}
}

// Foreground calls do not queue behind readings.
func TestCommandsDoNotWaitForTheBucket(t *testing.T) {
	b := onTable(t, func(c *Config) { c.Shards, c.SubnetRate = 1, 1 })
	p, q := b.peer(1), b.peer(2)
	p.poll()
	q.poll()
	if len(p.took()) != 1 || len(q.took()) != 0 {
		t.Fatal("wanted one reading to leave and one to wait")
	}
	q.r.sess.Priv = 4
	q.mutate(bmc.Off, bmctest.Permit{})
	got := q.only()
	if got.cmd != rmcp.CmdChassisControl {
		t.Fatalf("%+v left: wanted the command", got)
	}
	q.deliver(q.answer(got, 0))
	if n := len(q.took()); n != 0 {
		t.Errorf("%d readings left before their turn", n)
	}
	if n := b.pass(3*time.Second, []*peer{q}); n != 1 {
		t.Errorf("%d readings left in their turn: wanted one", n)
	}
}

// Commands still use tokens, which delays readings.
func TestCommandsCountInTheBucket(t *testing.T) {
	for name, change := range map[string]func(*Config){
		"subnet": func(c *Config) { c.Shards, c.SubnetRate = 1, 10 },
		"all":    func(c *Config) { c.Shards, c.Rate = 1, 10 },
	} {
		b := onTable(t, change)
		for i := range 10 { // a second's worth
			p := b.peer(byte(i + 1))
			p.r.sess.Priv = 4
			p.mutate(bmc.Off, bmctest.Permit{})
			p.deliver(p.answer(p.only(), 0))
		}
		p := b.peer(20)
		p.poll()
		if n := len(p.took()); n != 0 {
			t.Errorf("%s: a reading left on top of ten commands", name)
		}
		if n := b.pass(300*time.Millisecond, []*peer{p}); n != 1 {
			t.Errorf("%s: %d readings left in their turn: wanted one", name, n)
		}
	}
}

// Readings make room for commands, but keep half of the rate. They have all of it again soon after the last command.
func TestCommandsDoNotStarveReadings(t *testing.T) {
	bySubnet := func(c *Config) { c.SubnetRate = 10 }
	for name, x := range map[string]struct {
		limit              func(*Config)
		commands, readings int // per second
	}{
		"a few commands":          {bySubnet, 2, 8},
		"above the subnet's rate": {bySubnet, 30, 5},
		"above the rate of all":   {func(c *Config) { c.Rate = 10 }, 30, 5},
	} {
		t.Run(name, func(t *testing.T) {
			b := onTable(t, func(c *Config) {
				c.Shards = 1
				c.MinCommandInterval = 0
				x.limit(c)
			})
			commanded := b.peer(100)
			commanded.r.sess.Priv = rmcp.PrivAdmin
			var peers []*peer
			for i := range byte(30) {
				peers = append(peers, b.peer(i+1))
			}

			readingsPerSecond := func(commands int) float64 {
				const seconds = 10
				readings := 0
				for range seconds {
					for range commands {
						commanded.mutate(bmc.Off, bmctest.Permit{})
						commanded.deliver(commanded.answer(commanded.only(), 0))
					}
					for _, p := range peers {
						if p.r.polls == nil {
							p.poll()
						}
					}
					readings += b.pass(time.Second, peers)
				}
				return float64(readings) / seconds
			}

			readingsPerSecond(x.commands) // the rates settle
			assert.InDelta(t, x.readings, readingsPerSecond(x.commands), 1, "beside the commands")

			readingsPerSecond(0)
			assert.InDelta(t, 10, readingsPerSecond(0), 1, "after the commands")
		})
	}
}

func TestReadingsDoNotStarveBackgroundCalls(t *testing.T) {
	for name, limit := range map[string]func(*Config){
		"subnet": func(c *Config) { c.SubnetRate = 10 },
		"all":    func(c *Config) { c.Rate = 10 },
	} {
		b := onTable(t, limit)
		var peers []*peer
		for i := range byte(60) {
			peers = append(peers, b.peer(i+1))
		}

		sent := map[byte]int{}
		for tenth := range 400 {
			if tenth == 100 { // the rates have settled
				clear(sent)
			}
			for i, p := range peers {
				for _, q := range p.took() {
					sent[q.cmd]++
					p.deliver(p.answer(q, 0, 1))
				}
				if p.r.polls == nil {
					p.poll()
				}
				if i < 2 && p.r.slow == nil {
					p.until(&Call{Slow: true, Request: rmcp.Request{NetFn: rmcp.NetSensor, Cmd: cmdReading}}, time.Hour)
				}
			}
			b.advance(100 * time.Millisecond)
		}
		assert.InDelta(t, 30, sent[cmdReading], 3, name)
		assert.InDelta(t, 270, sent[rmcp.CmdChassisStatus], 10, name)
	}
}

func TestLoginsForCommandsLeaveABoundedDebt(t *testing.T) {
	l := logins{rate: 9, share: 3}
	for range 5000 {
		l.fill(l.at + int64(time.Second/8))
		assert.True(t, l.take(true))
	}
	assert.False(t, l.take(false))

	l.fill(l.at + int64(11*time.Second))
	assert.True(t, l.take(false))
}
