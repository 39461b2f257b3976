// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sweep

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// turns records which nodes get their turn.
type turns struct {
	mu   sync.Mutex
	got  []string
	done []func()
}

func (r *turns) Report(uuid string, sample node.Msg, done func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if sample.(node.SyncSample).Turn {
		r.got, r.done = append(r.got, uuid), append(r.done, done)
	}
	return true
}

// take returns the turns since the last call. With finish, it ends all that are open.
func (r *turns) take(finish bool) (got []string) {
	r.mu.Lock()
	got, r.got = r.got, nil
	var done []func()
	if finish {
		done, r.done = r.done, nil
	}
	r.mu.Unlock()
	for _, end := range done {
		end()
	}
	return got
}

// staggered returns a sweep in which the nodes n0, n1 ... at these addresses wait for their power-on, just after the beginning of a slot.
func staggered(t *testing.T, addresses ...string) (*benchSweep, *turns) {
	b := sweepOnTable(t, len(addresses), func(i int, n *node.Node) {
		n.UUID, n.PowerState, n.DriverInfo["ipmi_address"] = fmt.Sprintf("n%d", i), node.PowerOn, addresses[i]
	})
	r := &turns{}
	b.s.cfg.Reporter = r
	staggerBy(b.s, time.Second)
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	go b.s.giveTurns(ctx)
	time.Sleep(time.Millisecond)
	for range 2 { // a node that is read again keeps its one place
		for _, n := range b.nodes {
			require.True(t, b.s.Stagger(n, node.SyncSample{Rev: n.Rev, State: node.PowerOff}))
		}
	}
	return b, r
}

func staggerBy(s *Sweep, slot time.Duration) {
	settings := *s.settings.Load()
	settings.Stagger = slot
	s.Configure(settings)
}

func TestEachSubnetGetsOneTurnInASlot(t *testing.T) { // P10
	bubble.Test(t, func(t *testing.T) {
		b, r := staggered(t, "10.0.0.1", "10.0.0.2", "10.0.1.1", "2001:db8::1", "2001:db8::1:2", "a.example", "b.example")
		assert.EqualValues(t, 7, b.s.Stats().Staggered)
		for _, want := range [][]string{{"n0", "n2", "n3", "n5"}, {"n1", "n4", "n6"}, {}} {
			time.Sleep(time.Second)
			assert.ElementsMatch(t, want, r.take(true))
		}
		lines, nodes := b.s.stagger.size()
		assert.Zero(t, lines+nodes)
	})
}

func TestAHostNameWaitsInTheSubnetOfItsAddress(t *testing.T) { // P10
	b := sweepOnTable(t, 1, func(_ int, n *node.Node) { n.DriverInfo["ipmi_address"], n.Resolved = "a.example", "::ffff:10.0.7.9" })
	assert.Equal(t, "10.0.7.0/24", b.s.lineName(b.nodes[0]))
}

func TestASlowCommitDoesNotBringTwoTurnsTogether(t *testing.T) { // P10
	bubble.Test(t, func(t *testing.T) {
		_, r := staggered(t, "10.0.0.1", "10.0.0.2")
		time.Sleep(5900 * time.Millisecond)
		assert.Equal(t, []string{"n0"}, r.take(true))
		time.Sleep(time.Second)
		assert.Empty(t, r.take(false))
		time.Sleep(time.Second)
		assert.Equal(t, []string{"n1"}, r.take(true))
	})
}

func TestAnOvertakenReadingGetsNoTurn(t *testing.T) { // P10
	bubble.Test(t, func(t *testing.T) {
		b, r := staggered(t, "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5")
		time.Sleep(time.Millisecond)
		changed := *b.nodes[0]
		changed.Rev++
		b.s.Track(&changed)
		b.bmcs[1].on = true
		b.bmcs[1].e.poll(false)
		b.bmcs[2].e.pace.missed.Add(1)
		b.s.Forget("n3")
		time.Sleep(time.Second)
		assert.Equal(t, []string{"n4"}, r.take(true))
	})
}

func TestAReloadEndsTheStagger(t *testing.T) { // P10
	bubble.Test(t, func(t *testing.T) {
		b, r := staggered(t, "10.0.0.1")
		staggerBy(b.s, 0)
		time.Sleep(100 * time.Millisecond)
		assert.Equal(t, []string{"n0"}, r.take(true))
		assert.False(t, b.s.Stagger(b.nodes[0], node.SyncSample{Rev: 1, State: node.PowerOff}))
	})
}

func TestABusyBMCGetsEveryOtherTurn(t *testing.T) { // P10
	bubble.Test(t, func(t *testing.T) {
		b, r := staggered(t, "10.0.0.1", "10.0.0.2")
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			for b.s.AwaitRepeat(ctx, b.nodes[0]) == nil {
				r.Report("busy", node.SyncSample{Turn: true}, func() {})
			}
		}()

		for _, want := range []string{"busy", "n0", "busy", "n1", "busy", "busy"} {
			time.Sleep(time.Second)
			assert.Equal(t, []string{want}, r.take(true))
		}

		cancel()
		time.Sleep(time.Second)
		lines, _ := b.s.stagger.size()
		assert.Zero(t, lines)
	})
}
