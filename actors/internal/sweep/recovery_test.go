// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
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

// failNow puts the first node into a new power failure, and lets the wall clock follow the wheel.
func (b *benchSweep) failNow(change func(*node.Node)) *node.Node {
	began, first := time.Now(), b.s.now
	b.s.cfg.Clock = func() time.Time { return began.Add(time.Duration(b.s.now-first) * b.s.tick) }

	n := *b.nodes[0]
	n.PowerState, n.Maintenance, n.Fault, n.UpdatedAt, n.Rev = node.PowerUnknown, true, node.FaultPower, began, 2
	change(&n)
	b.bmcs[0].dead, b.bmcs[0].asked = true, nil
	b.s.Track(&n)
	return &n
}

func TestANewPowerFailureEndsWithinAMinuteOfTheBMCsReturn(t *testing.T) {
	for away := time.Second; away <= earlyRecovery; away += 29 * time.Second {
		b := sweepOnTable(t, 1, nil)
		n := b.failNow(func(*node.Node) {})
		b.pass(away)
		b.bmcs[0].dead = false
		b.pass(time.Minute)
		require.IsType(t, node.RecoverySample{}, b.reported[n.UUID], "after %s", away)
	}
}

func TestWhichPowerFailuresAreTriedOften(t *testing.T) {
	silent := func(*node.Node) {}
	for name, c := range map[string]struct {
		interval    time.Duration
		change      func(*node.Node)
		early, late int // readings in a quarter of an hour
	}{
		"a silent BMC":        {usualRecovery, silent, 45, 3},
		"a refused login":     {usualRecovery, func(n *node.Node) { n.Refused = &node.Refusal{At: time.Now()} }, 3, 3},
		"a wrong power state": {usualRecovery, func(n *node.Node) { n.PowerState = node.PowerOn }, 3, 3},
		"an old one":          {usualRecovery, func(n *node.Node) { n.UpdatedAt = n.UpdatedAt.Add(-time.Hour) }, 3, 3},
		"a shorter interval":  {2 * time.Minute, silent, 45, 8},
		"a very short one":    {16 * time.Second, silent, 60, 60},
		"a longer one":        {15 * time.Minute, silent, 1, 1},
		"no recovery":         {0, silent, 0, 0},
	} {
		b := sweepOnTable(t, 1, nil)
		b.s.setInterval(testInterval, c.interval)
		n := b.failNow(c.change)
		b.pass(earlyRecovery)
		early := len(b.bmcs[0].asked)
		assert.InDelta(t, c.early, early, float64(min(c.early, 1)), name)

		n.UpdatedAt, n.Rev = b.s.cfg.Clock(), 3 // a later change begins no new failure
		b.s.Track(n)
		b.pass(earlyRecovery)
		assert.InDelta(t, c.late, len(b.bmcs[0].asked)-early, float64(min(c.late, 1)), name)
	}
}

func TestThePowerFailuresOfALongOutageAreNotNew(t *testing.T) {
	b := sweepOnTable(t, 1, nil)
	u := b.bmcs[0].e.net.subnet.Load()
	u.down.Store(true)
	u.expired = true

	b.failNow(func(*node.Node) {})
	b.pass(earlyRecovery)
	assert.Len(t, b.bmcs[0].asked, 3)
}

func TestTheUsualRecoveryIsTheDefault(t *testing.T) {
	type settings struct {
		Every time.Duration `setting:"power_failure_recovery_interval"`
	}
	assert.Equal(t, usualRecovery, config.Defaults(settings{}).Every)
}

func TestABMCThatOwesAStartIsReadInEveryTurn(t *testing.T) { // P11
	b := sweepOnTable(t, 1, func(_ int, n *node.Node) {
		n.ProvisionState, n.PowerState = node.Active, node.PowerOn
		n.Overdue = &node.Overdue{State: node.PowerOn}
	})

	b.bmcs[0].dead = true
	b.pass(20 * testInterval)
	assert.GreaterOrEqual(t, len(b.bmcs[0].asked), 20)
}

func TestOffIsReadAgainAfterOneIntervalOfThePowerSync(t *testing.T) { // P11
	for name, age := range map[string]time.Duration{"a new power failure": 0, "an old one": time.Hour} {
		b := sweepOnTable(t, 1, nil)
		n := b.failNow(func(n *node.Node) { n.UpdatedAt = n.UpdatedAt.Add(-age) })
		m := b.bmcs[0]
		next := func() (sample node.RecoverySample, after time.Duration) {
			clear(b.reported)
			for b.reported[n.UUID] == nil {
				require.Less(t, after, 2*usualRecovery, name)
				b.pass(time.Second)
				after += time.Second
			}
			return b.reported[n.UUID].(node.RecoverySample), after
		}

		m.dead = false
		first, _ := next()
		require.True(t, first.NewlyOff, name)

		m.dead = true
		b.pass(2 * testInterval)
		m.dead = false
		again, _ := next()
		require.True(t, again.NewlyOff, "%s: the BMC has restarted again", name)

		m.e.hint()
		second, after := next()
		require.False(t, second.NewlyOff, name)
		require.InDelta(t, testInterval.Seconds(), after.Seconds(), 2, name)
	}
}
