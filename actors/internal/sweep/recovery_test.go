// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"testing"
	"time"

	"ferrite/node"
)

// fail puts a node of the benchSweep in maintenance, as the power sync does when its retries are used up.
func (b *benchSweep) fail(m *tableBMC, rev node.Rev) {
	b.s.Track(&node.Node{
		UUID: m.e.uuid, Driver: "ipmi", ProvisionState: node.Manageable, PowerState: node.PowerError, Maintenance: true, Fault: node.FaultPower, Rev: rev,
		Interfaces: map[string]string{"power": "ipmitool"}, Properties: map[string]any{"index": 0},
	})
	if m.e.mode() != modeRecover {
		b.t.Fatal("the node does not wait for its BMC")
	}
}

// However often a BMC has failed, a node in fault "power failure" is tried again within power_failure_recovery_interval, and
// hardly more often (spec power.md section 7).
func TestRecoveryIsTriedEveryInterval(t *testing.T) {
	for _, every := range []time.Duration{300 * time.Second, 20 * time.Second} {
		b := sweepOnTable(t, 1, nil)
		b.s.setInterval(testInterval, every)
		b.pass(2 * testInterval)
		m, most := b.bmcs[0], uint64(every/b.s.tick)
		m.dead = true
		b.pass(20 * time.Minute) // it fails so often that the pauses of the power sync are as long as they get
		if m.e.pace.missed.Load() <= steadyMisses {
			t.Fatalf("the BMC failed %d times: this test shows nothing", m.e.pace.missed.Load())
		}
		m.asked = []uint64{b.s.now}
		b.fail(m, 2)
		b.pass(20 * every)
		if n := len(m.asked); n < 20 || n > 24 {
			t.Errorf("every %s: %d readings in 20 intervals", every, n-1)
		}
		for i := 1; i < len(m.asked); i++ {
			if gap := m.asked[i] - m.asked[i-1]; gap > most {
				t.Errorf("every %s: try %d came %d ticks after the one before: wanted %d at most", every, i, gap, most)
			}
		}
		m.dead = false
		clear(b.reported)
		b.pass(every + 14*time.Second)
		if b.reported[m.e.uuid] == nil || m.e.pace.missed.Load() != 0 {
			t.Errorf("every %s: the BMC is back, found %v, failures in a row %d: wanted a finding and none", every, b.reported[m.e.uuid] != nil, m.e.pace.missed.Load())
		}
	}
}

// A node that a conductor takes over in fault "power failure" is tried within that interval too, also where the power sync
// is rarer.
func TestRecoveryBeginsWithinTheIntervalAfterATakeover(t *testing.T) {
	b := sweepOnTable(t, 100, func(_ int, n *node.Node) { n.Maintenance, n.Fault = true, node.FaultPower })
	const every = testInterval / 3
	b.s.setInterval(testInterval, every)
	for _, m := range b.bmcs {
		m.dead = true
	}
	old := b.bmcs
	b.bmcs = nil
	for i, m := range old {
		n := &node.Node{
			UUID: m.e.uuid, Driver: "ipmi", ProvisionState: node.Manageable, Maintenance: true, Fault: node.FaultPower, Rev: 1,
			Interfaces: map[string]string{"power": "ipmitool"}, Properties: map[string]any{"index": i},
		}
		b.s.Forget(m.e.uuid)
		b.bmcs = append(b.bmcs, &tableBMC{b: b, dead: true})
		b.track(n, b.bmcs[i])
	}
	b.pass(every / 2)
	half := 0
	for _, m := range b.bmcs {
		half += min(1, len(m.asked))
	}
	if half < 30 || half > 75 {
		t.Errorf("%d of 100 were tried in half of the interval: wanted them spread over it", half)
	}
	b.pass(every / 2)
	for i, m := range b.bmcs {
		if len(m.asked) == 0 {
			t.Errorf("node %d was not tried within the interval", i)
		}
	}
}
