// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"ferrite/bmc/ipmi"
	"ferrite/node"
	"ferrite/persistence"
)

// rackOnTable is so many nodes in one /24.
func rackOnTable(t *testing.T, nodes int, change func(i int, n *node.Node)) *benchSweep {
	return sweepOnTable(t, nodes, func(i int, n *node.Node) {
		n.DriverInfo["ipmi_address"] = fmt.Sprintf("192.0.2.%d", i+1)
		if change != nil {
			change(i, n)
		}
	})
}

// readsSince counts the readings of these BMCs since a tick.
func readsSince(ms []*tableBMC, since uint64) (n int) {
	for _, m := range ms {
		for _, at := range m.asked {
			if at > since {
				n++
			}
		}
	}
	return n
}

// While a subnet is down a few of its BMCs are asked in each turn, never the same ones, and none of them less than every 15 minutes.
// When they are back, all are read within an interval, however long it has lasted.
func TestARackThatIsBackIsFollowedWithinAnInterval(t *testing.T) {
	for _, outage := range []time.Duration{2 * time.Minute, 10 * time.Minute, 50 * time.Minute} {
		b := rackOnTable(t, 100, nil)
		b.pass(2 * testInterval)
		rack := b.bmcs[:40]
		for _, m := range rack {
			m.dead, m.on = true, true
		}
		b.pass(outage)
		if b.s.Stats().SubnetsDown != 1 {
			t.Fatalf("after %s: the subnet is not down: this test shows nothing", outage)
		}
		if outage > 15*time.Minute {
			was := b.s.now
			b.pass(10 * testInterval)
			if n := readsSince(rack, was); n < 2*10 || n > 5*10 {
				t.Errorf("%d readings of 40 silent BMCs in 10 intervals: wanted about %d in each", n, probesPerTurn)
			}
			for i, m := range rack {
				if last := m.asked[len(m.asked)-1]; b.s.now-last > uint64(maxBackoff/b.s.tick) {
					t.Errorf("BMC %d was not asked for %d ticks", i, b.s.now-last)
				}
			}
		}
		back := b.s.now
		for _, m := range rack {
			m.dead = false
		}
		clear(b.reported)
		b.pass(testInterval)
		for i, m := range rack {
			if n := readsSince(rack[i:i+1], back); n == 0 || b.reported[m.e.uuid] == nil {
				t.Errorf("after %s, BMC %d: %d readings in an interval, something found %v", outage, i, n, b.reported[m.e.uuid] != nil)
			}
		}
		if n := readsSince(rack, back); n > 5*len(rack) {
			t.Errorf("after %s: %d readings of 40 BMCs in an interval", outage, n)
		}
		if n := b.s.Stats().SubnetsDown; n != 0 {
			t.Errorf("after %s: %d subnets down", outage, n)
		}
	}
}

// The same when the outage was so long that the nodes are given up on, and when another conductor has them since.
func TestARackThatWasGivenUpOnIsFollowedWithinAnInterval(t *testing.T) {
	b := rackOnTable(t, 40, func(_ int, n *node.Node) { n.Maintenance, n.Fault, n.PowerState = true, node.FaultPower, "" })
	for _, m := range b.bmcs {
		m.dead = true
	}
	b.pass(30 * time.Minute)
	back := b.s.now
	for _, m := range b.bmcs {
		m.dead = false
	}
	b.pass(testInterval)
	for i := range b.bmcs {
		if readsSince(b.bmcs[i:i+1], back) == 0 {
			t.Errorf("BMC %d was not asked within an interval", i)
		}
	}
}

// One or two dead BMCs in a subnet are dead BMCs, and have their own pauses.
func TestAFewSilentBMCsAreLeftAlone(t *testing.T) {
	b := rackOnTable(t, 30, nil)
	b.pass(2 * testInterval)
	for _, m := range b.bmcs[:2] {
		m.dead = true
	}
	b.pass(60 * time.Minute)
	was := b.s.now
	b.pass(60 * time.Minute)
	if n := readsSince(b.bmcs[:2], was); n > 10 {
		t.Errorf("two dead BMCs were asked %d times in an hour", n)
	}
}

// A part of a subnet stays dead: the others are followed again when that is clear.
func TestAPartOfARackThatStaysDeadDoesNotHoldTheRest(t *testing.T) {
	b := rackOnTable(t, 100, nil)
	b.pass(2 * testInterval)
	for _, m := range b.bmcs[:40] {
		m.dead = true
	}
	b.pass(10 * time.Minute)
	for _, m := range b.bmcs[:20] {
		m.dead = false
	}
	b.pass(2 * testInterval)
	u := b.s.nets.get("192.0.2.0/24")
	u.mu.Lock()
	down, failing := u.down.Load(), u.failing
	u.lastChange = u.lastChange.Add(-2*testInterval - b.s.cfg.Settle - time.Second) // the wheel's time is not the clock's
	u.mu.Unlock()
	if !down || failing != 20 {
		t.Fatalf("down %v with %d of 100 BMCs silent: this test shows nothing", down, failing)
	}
	b.pass(2 * testInterval)
	if n := b.s.Stats().SubnetsDown; n != 0 {
		t.Error("the subnet is down although nothing has changed for two intervals, and most BMCs answer")
	}
}

// A BMC that was silent for long and then reports a new state is read in its turns from then on, whatever becomes of its finding.
func TestASilentBMCWithNewsIsReadInItsTurns(t *testing.T) {
	b := sweepOnTable(t, 1, nil)
	b.pass(2 * testInterval)
	m := b.bmcs[0]
	m.dead, m.on = true, true
	b.pass(time.Hour)
	m.dead = false
	b.pass(maxBackoff + testInterval)
	back := b.s.now
	b.pass(10 * testInterval)
	if n := readsSince(b.bmcs, back); n < 10 {
		t.Errorf("read %d times in 10 intervals", n)
	}
}

// Of a rack that is silent a conductor may have one node, and that one is asked in every interval: the others' records say that it is not
// alone.
func TestOneSilentBMCIsAskedForTheRackOfOtherConductors(t *testing.T) {
	for _, c := range []struct{ elsewhere, least, most int }{{0, 1, 3}, {minSilent - 1, 9, 12}} {
		b := rackOnTable(t, 10, func(i int, n *node.Node) {
			if i == 0 {
				n.Maintenance, n.Fault, n.PowerState = true, node.FaultPower, ""
			}
		})
		b.s.cfg.Wanted = func(*node.Node) bool { return true } // there are other conductors
		b.s.nets.peers.at, b.s.nets.peers.by = time.Now().Add(time.Hour), map[string]share{"192.0.2.0/24": {silent: c.elsewhere}}
		b.bmcs[0].dead = true
		b.pass(30 * time.Minute)
		was := b.s.now
		b.pass(10 * testInterval)
		if n := readsSince(b.bmcs[:1], was); n < c.least || n > c.most {
			t.Errorf("%d silent BMCs at other conductors: asked %d times in 10 intervals, wanted %d to %d", c.elsewhere, n, c.least, c.most)
		}
	}
}

// A poll that is in flight when the rack comes back may still fail. Another one follows it at once.
func TestAQuestionFromBeforeARackWasBackIsAskedAgain(t *testing.T) {
	b := rackOnTable(t, 10, func(_ int, n *node.Node) { n.Maintenance, n.Fault, n.PowerState = true, node.FaultPower, "" })
	for _, m := range b.bmcs {
		m.dead = true
	}
	m := b.bmcs[0]
	for len(m.sinks) == 0 {
		b.pass(time.Second)
	}
	for _, m := range b.bmcs {
		m.dead = false
	}
	back := b.s.now
	b.s.nets.revived.add(m.e.net.subnet.Load(), true)
	b.pass(15 * time.Second)
	if len(m.sinks) != 0 || readsSince(b.bmcs[:1], back) != 1 {
		t.Errorf("%d questions under way, %d new ones: wanted the old one to fail, and one after it", len(m.sinks), readsSince(b.bmcs[:1], back))
	}
}

// What counts as the failure of a subnet: more than 30 % of at least 20 nodes, until at most 10 % fail.
func TestWhatIsAFailureOfASubnet(t *testing.T) {
	failing := func(nodes, bad int) (*subnet, []*member) {
		u := sweepOnTable(t, 0, nil).s.nets.get("192.0.2.0/24")
		all := make([]*member, nodes)
		for i := range all {
			all[i] = &member{}
			all[i].subnet.Store(u)
			all[i].setSynced(true)
		}
		for _, e := range all[:bad] {
			e.observe(false)
		}
		return u, all
	}
	for _, x := range []struct {
		nodes, bad int
		down       bool
	}{{19, 19, false}, {20, 6, false}, {20, 7, true}, {30, 9, false}, {30, 10, true}, {100, 30, false}, {100, 31, true}, {250, 250, true}} {
		u, all := failing(x.nodes, x.bad)
		if u.down.Load() != x.down || all[0].observe(false) != x.down {
			t.Errorf("%d of %d nodes fail: down %v, wanted %v", x.bad, x.nodes, u.down.Load(), x.down)
		}
	}
	_, all := failing(100, 40)
	for i, e := range all[:40] {
		if frozen := e.observe(true); frozen != (40-i-1 > 10) {
			t.Errorf("%d of 100 still fail: frozen %v", 40-i-1, frozen)
		}
	}
	// Nothing is frozen for ever.
	u, all := failing(100, 40)
	u.downAt = u.downAt.Add(-maxFreeze - time.Second)
	if all[0].observe(false) || !u.down.Load() {
		t.Errorf("after an hour: down %v, and still frozen", u.down.Load())
	}
}

func TestSubnetOf(t *testing.T) {
	skills := node.Drivers{"ipmitool": &ipmi.Skills}
	for address, want := range map[string]string{
		"192.0.2.7": "192.0.2.0/24", "2001:db8::1:7": "2001:db8::/64", "bmc7.example": "", "": "",
	} {
		n := &node.Node{Interfaces: map[string]string{"power": "ipmitool"}, DriverInfo: map[string]any{"ipmi_address": address}}
		if got, _ := subnetOf(skills.Endpoint(n)); got != want {
			t.Errorf("%q is in %q, wanted %q", address, got, want)
		}
	}
}

// nodeList is a store that only lists nodes.
type nodeList struct {
	persistence.Store
	all []*node.Node
}

func (l nodeList) Nodes(_ *node.Node, fn func(*node.Node) bool) { slices.Values(l.all)(fn) }

// Other conductors' nodes in power failure count as silent, and no longer as part of the power sync.
func TestSharesOfOthersCountWhomTheyGaveUpOn(t *testing.T) {
	b := rackOnTable(t, 11, func(i int, n *node.Node) {
		if n.Name = fmt.Sprint(i); i == 0 {
			n.SyncFails = 1
		} else if i < 4 {
			n.Maintenance, n.Fault = true, node.FaultPower
		}
	})
	b.s.cfg.Store, b.s.cfg.Wanted = nodeList{all: b.nodes}, func(n *node.Node) bool { return n.Name == "10" }
	if got, want := b.s.nets.peerShares()["192.0.2.0/24"], (share{nodes: 7, failing: 1, silent: 4}); got != want {
		t.Errorf("found %+v, wanted %+v", got, want)
	}
}
