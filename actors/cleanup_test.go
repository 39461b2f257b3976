// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

func TestACleanUpAtTheBMCComesSoonOnlyAfterItsReturn(t *testing.T) {
	k := cleanUpClock{hurried: true}
	k.timer = time.NewTimer(k.nextPause(true))
	assert.Equal(t, cleanUpMost, k.pause)

	k.awaitBMC()
	assert.Nil(t, k.timer)
	assert.Equal(t, cleanUpFirst, k.nextPause(true))
	assert.Equal(t, cleanUpMost, k.nextPause(true))
}

// ailingPower is a BMC that can be silent, or refuse every command.
type ailingPower struct {
	bmc.Power
	silent, refuses atomic.Bool
	refused         atomic.Int32
}

func (p *ailingPower) PowerState(ctx context.Context, n *node.Node) (node.PowerState, error) {
	if p.silent.Load() {
		ctxtime.Sleep(ctx, 2*time.Minute)
		return node.PowerUnknown, errors.New("no answer")
	}
	return p.Power.PowerState(ctx, n)
}

func (p *ailingPower) SetPower(ctx context.Context, n *node.Node, a bmc.Action, permit bmc.Permit) error {
	if p.refuses.Load() {
		p.refused.Add(1)
		return bmc.LastingError{Err: errors.New("refused")}
	}
	return p.Power.SetPower(ctx, n, a, permit)
}

// abortAtSilentBMC runs a test from the moment at which a cleaning is aborted whose BMC has just gone silent.
func abortAtSilentBMC(t *testing.T, test func(r *bay, p *ailingPower)) {
	inBay(t, func(r *bay) {
		p := &ailingPower{}
		r.end()
		r.starts++
		r.start(node.Owner{Name: "c1", Incarnation: r.starts}, func(c *Config) {
			r.configure(c)
			c.SyncInterval = 100_000 * time.Hour // only the test brings readings
			p.Power, c.Drivers["ipmitool"].Power = c.Drivers["ipmitool"].Power, p
		})
		r.flow("manage", node.Manageable)
		r.must(r.id, node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "deploy", Step: "burnin_cpu"}}})
		r.awaitAgent()
		p.silent.Store(true)
		r.must(r.id, node.SetProvision{Verb: "abort"})
		test(r, p)
	})
}

func TestACleanUpAtASilentBMCGivesWayToMaintenance(t *testing.T) { // S18
	abortAtSilentBMC(t, func(r *bay, _ *ailingPower) {
		_, err := r.do(r.id, node.SetMaintenance{On: true})
		require.Equal(r.t, node.Locked, refusalKind(r.t, err), "the BMC may only be slow")
		time.Sleep(10 * time.Second)
		_, err = r.do(r.id, node.SetProvision{Verb: "manage"})
		require.Equal(r.t, node.Locked, refusalKind(r.t, err), "it is no repair")
		r.must(r.id, node.SetMaintenance{On: true})
		require.Equal(r.t, node.PowerOn, r.node().PowerState)
	})
}

func TestAGoodReadingHurriesACleanUpOnce(t *testing.T) { // S18
	abortAtSilentBMC(t, func(r *bay, p *ailingPower) {
		r.ends(node.CleanFailed)
		p.silent.Store(false)
		p.refuses.Store(true)
		time.Sleep(time.Minute)
		require.Zero(r.t, p.refused.Load(), "nothing has shown that the BMC is back")
		for range 8 {
			r.round(r.id)
			time.Sleep(2 * cleanUpFirst)
			require.EqualValues(r.t, 1, p.refused.Load())
		}
		p.refuses.Store(false)
		time.Sleep(cleanUpMost)
		require.Equal(r.t, node.PowerOff, r.node().PowerState)
	})
}
