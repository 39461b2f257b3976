// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package permit

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/node/gate"
)

// TestAPermitEndsOnEitherClock: suspending a process or a machine stops at most one of the two, and a permit that its operation has
// outlived ends at once.
func TestAPermitEndsOnEitherClock(t *testing.T) { // S9, S10
	permitFrom := func(at Stamp) *Permit {
		p := &Permit{issuer: &Issuer{Valid: time.Hour}, revoked: &atomic.Bool{}}
		p.from.Store(&at)
		return p
	}
	for _, c := range []struct {
		name       string
		mono, boot time.Duration // so long ago
		over       bool
		live       bool
	}{
		{"new", 0, 0, false, true},
		{"shortly before its end", 50 * time.Minute, 50 * time.Minute, false, true},
		{"the machine was suspended", time.Minute, 2 * time.Hour, false, false},
		{"the other clock alone", 2 * time.Hour, time.Minute, false, false},
		{"both", 2 * time.Hour, 2 * time.Hour, false, false},
		{"the operation is over", 0, 0, true, false},
	} {
		p := permitFrom(Stamp{time.Now().Add(-c.mono), boot() - c.boot})
		p.revoked.Store(c.over)
		if p.Live() != c.live {
			t.Errorf("%s: live %t, wanted %t", c.name, !c.live, c.live)
		}
	}
	if permitFrom(Stamp{}).Live() {
		t.Error("a permit that was never granted is live")
	}
}

// replica is a log with one node. What is committed shows only after a read index.
type replica struct{ applied, committed *node.Node }

func (r *replica) Node(string) (*node.Node, bool) { return r.applied, r.applied != nil }

func (r *replica) ReadIndex(context.Context) (node.Rev, error) {
	r.applied = r.committed
	return 1, nil
}

func under(op string, epoch uint64) *node.Node {
	return &node.Node{UUID: "n", Owner: node.Owner{Name: "c1", Epoch: epoch}, Intent: &node.Intent{ID: op}}
}

func TestAPermitHoldsOnlyForItsOperationAndOwner(t *testing.T) { // S10
	mine := under("a", 1)
	for name, next := range map[string]*node.Node{"deleted": nil, "idle": {UUID: "n", Owner: mine.Owner}, "another operation": under("b", 1), "claimed": under("a", 2)} {
		log := &replica{mine, mine}
		i := &Issuer{Log: log, Valid: time.Hour}
		i.Grant(mine, Now())
		p, err := i.Take(t.Context(), mine, gate.Starts, passed(mine.UUID))
		require.NoError(t, err)
		i.Grant(mine, Now())
		i.Revoke("n", mine)
		require.NoError(t, p.OK(t.Context()), "a further commit of the operation leaves its permits alone")

		log.committed = next
		require.ErrorIs(t, p.OK(t.Context()), bmc.ErrPermit, name)
		assert.EqualValues(t, 1, i.Fenced.Load(), name)
		i.Revoke("n", next)
		assert.False(t, p.Live() || i.Granted("n"), name)
	}
}

func TestAnAgedPermitIsRenewedOrRefused(t *testing.T) { // S9
	bubble.Test(t, func(t *testing.T) {
		n := under("a", 1)
		log := &replica{n, n}
		i := &Issuer{Log: log, Valid: time.Hour}
		i.Grant(n, Now())
		time.Sleep(time.Hour)
		p, err := i.Take(t.Context(), n, gate.Starts, passed(n.UUID))
		require.NoError(t, err)
		assert.True(t, p.Live())
		unused, err := i.Take(t.Context(), n, gate.Starts, passed(n.UUID))
		require.NoError(t, err)
		assert.EqualValues(t, 1, i.Renewed.Load())
		time.Sleep(20 * time.Minute)
		assert.Equal(t, 40*time.Minute, p.Left())
		time.Sleep(40 * time.Minute)
		assert.False(t, p.Live())
		require.NoError(t, p.OK(t.Context()))
		assert.True(t, p.Live())
		assert.False(t, unused.Live(), "a command that was given up must not be revived")
		assert.EqualValues(t, 2, i.Renewed.Load())

		time.Sleep(time.Hour)
		quarantined := under("a", 1)
		quarantined.Quarantined = "panic"
		for _, log.committed = range []*node.Node{quarantined, under("a", 2)} {
			require.ErrorIs(t, p.OK(t.Context()), bmc.ErrPermit)
			assert.False(t, p.Live())
		}
		_, err = i.Take(t.Context(), n, gate.Starts, passed(n.UUID))
		require.ErrorIs(t, err, bmc.ErrPermit)
	})
}

// slowReplica takes its time for a read index.
type slowReplica struct {
	replica
	takes time.Duration
}

func (r *slowReplica) ReadIndex(context.Context) (node.Rev, error) {
	time.Sleep(r.takes)
	return 1, nil
}

// A claim may be committed right after the read index began, and its wait runs from there.
func TestARenewalCountsFromBeforeItsReadIndex(t *testing.T) { // S9, S11
	bubble.Test(t, func(t *testing.T) {
		n := under("a", 1)
		log := &slowReplica{replica{n, n}, 40 * time.Minute}
		i := &Issuer{Log: log, Valid: time.Hour}
		i.Grant(n, Now())
		p, err := i.Take(t.Context(), n, gate.Starts, passed(n.UUID))
		require.NoError(t, err)
		require.NoError(t, p.OK(t.Context()))
		time.Sleep(20 * time.Minute)
		assert.False(t, p.Live())
		log.takes = time.Hour
		require.ErrorIs(t, p.OK(t.Context()), bmc.ErrPermit)
	})
}

// passed is the pass for a power-on that nothing stops.
func passed(uuid string) gate.Pass {
	pass, _ := gate.Check[any](uuid, gate.Starts, gate.Accepted, nil)
	return pass
}

func TestThereIsNoPermitWithoutAPass(t *testing.T) { // G1
	n := &node.Node{UUID: "n", Intent: &node.Intent{ID: "op"}}
	i := &Issuer{Valid: time.Hour}
	i.Grant(n, Now())
	refused, _ := gate.Check(n.UUID, gate.Erases, gate.Operator, []gate.Protection[any]{{Kind: gate.Protected, Via: gate.Own}})
	_, err := i.Take(t.Context(), n, gate.Erases, refused)
	require.ErrorIs(t, err, ErrNoPass)
	_, err = i.Take(t.Context(), n, gate.Starts, passed("another node"))
	require.ErrorIs(t, err, ErrNoPass)
	for _, acts := range []gate.Acts{gate.Erases, gate.Starts | gate.SwitchesOff, 0} {
		_, err = i.Take(t.Context(), n, acts, passed(n.UUID))
		require.ErrorIs(t, err, ErrNoPass, acts)
	}
	_, err = i.Take(t.Context(), n, gate.Starts, passed(n.UUID))
	require.NoError(t, err)
}
