// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package flow

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/fair"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

func TestFlowGateFreesSlotsOfStuckFlows(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		g, began := gate{fair.NewGate(1)}, time.Now()
		g.enter(t.Context(), fair.Line{})()
		stuck := g.enter(t.Context(), fair.Line{})
		require.Zero(t, time.Since(began))
		leave := g.enter(t.Context(), fair.Line{})
		require.Equal(t, slotLease, time.Since(began))
		stuck()
		require.True(t, g.Full())
		leave()
		leave()
		require.False(t, g.Full())
	})
}

func TestResumedEffectsOfEveryKindSkipTheFlowGate(t *testing.T) {
	f, n := New(nil, nil), &node.Node{Intent: &node.Intent{Agent: true}}
	for _, kind := range []node.EffectKind{node.DrivePower, node.RunStep, node.SetBoot, node.InsertMedia} {
		require.Nil(t, f.QueueOutcome(t.Context(), fair.Line{}, n, node.Effect{Kind: kind, Hold: time.Second}), kind)
		leave := f.QueueOutcome(t.Context(), fair.Line{}, n, node.Effect{Kind: kind})
		require.NotNil(t, leave, kind)
		leave()
	}
}

func TestFlowsYieldToPowerRequestsButGoOn(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, began := New(nil, nil), time.Now()
		answered := f.QueueRequest(t.Context(), fair.Line{}, "a", node.SetPower{})
		f.QueueRequest(t.Context(), fair.Line{}, "b", node.Heartbeat{})()
		require.Equal(t, maxYields*yieldPause, time.Since(began), "one request that hangs")

		began = time.Now()
		time.AfterFunc(yieldPause/2, f.QueueRequest(t.Context(), fair.Line{}, "c", node.SetPower{}))
		f.QueueRequest(t.Context(), fair.Line{}, "b", node.Heartbeat{})()
		require.Equal(t, yieldPause, time.Since(began), "requests that are answered")

		answered()
		f.QueueRequest(t.Context(), fair.Line{}, "b", node.Heartbeat{})()
		require.Equal(t, yieldPause, time.Since(began), "no request")
	})
}
