// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"testing"
	"time"

	"ferrite/node"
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
// When they are back, all are read within an interval, however long it has lasted, and those that answered before the subnet was up
// are read again.
func TestARackThatIsBackIsFollowedWithinAnInterval(t *testing.T) {
	for _, outage := range []time.Duration{2 * time.Minute, 10 * time.Minute, 50 * time.Minute} {
		b := rackOnTable(t, 100, nil)
		b.pass(2 * testInterval)
		rack := b.bmcs[:40]
		for _, m := range rack {
			m.dead, m.on = true, true
		}
		b.pass(outage)
		if b.fleet.Stats().SubnetsDown != 1 {
			t.Fatalf("after %s: the subnet is not down: this test shows nothing", outage)
		}
		if outage > 15*time.Minute {
			was := b.s.now
			b.pass(10 * testInterval)
			if n := readsSince(rack, was); n < 2*10 || n > 5*10 {
				t.Errorf("%d readings of 40 silent BMCs in 10 intervals: wanted about %d in each", n, scouts)
			}
			for i, m := range rack {
				if last := m.asked[len(m.asked)-1]; b.s.now-last > uint64(backOffMax/b.s.tick) {
					t.Errorf("BMC %d was not asked for %d ticks", i, b.s.now-last)
				}
			}
		}
		back := b.s.now
		for _, m := range rack {
			m.dead = false
		}
		b.fleet.turns.out = maxSamples // findings queue up, so the test can see them
		b.pass(testInterval)
		for i, m := range rack {
			if n := readsSince(rack[i:i+1], back); n == 0 || m.e.late == nil {
				t.Errorf("after %s, BMC %d: %d readings in an interval, something found %v", outage, i, n, m.e.late != nil)
			}
		}
		if n := readsSince(rack, back); n > 5*len(rack) {
			t.Errorf("after %s: %d readings of 40 BMCs in an interval", outage, n)
		}
		if n := b.fleet.Stats().SubnetsDown; n != 0 {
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
	u := b.s.nets.find("192.0.2.0/24")
	u.mu.Lock()
	down, failing := u.down.Load(), u.failing
	u.moved = u.moved.Add(-2*testInterval - netEventSettle - time.Second) // the wheel's time is not the clock's
	u.mu.Unlock()
	if !down || failing != 20 {
		t.Fatalf("down %v with %d of 100 BMCs silent: this test shows nothing", down, failing)
	}
	b.pass(2 * testInterval)
	if n := b.fleet.Stats().SubnetsDown; n != 0 {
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
	b.pass(backOffMax + testInterval)
	back := b.s.now
	b.pass(10 * testInterval)
	if n := readsSince(b.bmcs, back); n < 10 {
		t.Errorf("read %d times in 10 intervals", n)
	}
}

// Of a rack that is silent a conductor may have one node, and that one is asked in every interval: the others' records say that it is not
// alone.
func TestOneSilentBMCIsAskedForTheRackOfOtherConductors(t *testing.T) {
	for _, c := range []struct{ elsewhere, least, most int }{{0, 1, 3}, {herdLeast - 1, 9, 12}} {
		b := rackOnTable(t, 10, func(i int, n *node.Node) {
			if i == 0 {
				n.Maintenance, n.Fault, n.PowerState = true, node.FaultPower, ""
			}
		})
		b.fleet.alone = false
		b.s.peers.at, b.s.peers.by = time.Now().Add(time.Hour), map[string]part{"192.0.2.0/24": {silent: c.elsewhere}}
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
	b.s.recall(m.e.subnet.Load(), true)
	b.pass(15 * time.Second)
	if len(m.sinks) != 0 || readsSince(b.bmcs[:1], back) != 1 {
		t.Errorf("%d questions under way, %d new ones: wanted the old one to fail, and one after it", len(m.sinks), readsSince(b.bmcs[:1], back))
	}
}
