// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc"
	"ferrite/internal/testkit/bubble"
	"ferrite/node"
)

// awaitShutdownOf waits for a machine that is off after some time, and returns how often it was read.
func awaitShutdownOf(t *testing.T, r *Runner, takes time.Duration) int {
	m := &slow{began: time.Now(), at: func(_ context.Context, since time.Duration) (node.PowerState, error) {
		if since < takes {
			return node.PowerOn, nil
		}
		return node.PowerOff, nil
	}}
	done, _ := r.unprotected(&node.Node{}).await(&bmc.Driver{Power: m}, node.Effect{Want: node.PowerOff, Timeout: time.Hour}, nil)
	assert.Equal(t, node.Done{State: node.PowerOff}, done)
	return len(m.looks)
}

func TestANewPowerStateIsSeenPromptly(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		r := runner(t.Context(), nil, nil)
		r.Prompt = PromptAllowance()
		for takes := time.Second; takes < 10*time.Minute; takes += takes / 7 {
			began := time.Now()
			awaitShutdownOf(t, r, takes)
			assert.LessOrEqual(t, time.Since(began)-takes, max(time.Second, takes/12), takes)
		}
	})
}

func TestALargeFleetGetsOnlyTheAllowanceOfPromptReadings(t *testing.T) {
	const (
		machines = 5000
		takes    = 30 * time.Second
		regular  = 12 // of one machine at most: two early ones, and a backoff that grows by 1.35 at least
	)
	bubble.Test(t, func(t *testing.T) {
		r := runner(t.Context(), nil, nil)
		r.Prompt = PromptAllowance()
		began := time.Now()
		var readings atomic.Int64
		var all sync.WaitGroup
		for range machines {
			all.Go(func() { readings.Add(int64(awaitShutdownOf(t, r, takes))) })
		}
		all.Wait()
		assert.Less(t, time.Since(began), 2*takes)
		assert.Less(t, int(readings.Load()), machines*regular+promptRate*int(takes/time.Second+1))
	})
}

func TestAPowerCommandKeepsItsRedfishConnection(t *testing.T) {
	withRack(t, "dell", func(t *testing.T, r *rack) {
		r.beforeCommand(node.PowerOn)
		r.beforeCommand(node.PowerOff)
		assert.Equal(t, 1, r.server.BMC(0).Stats().Connections)
	})
}
