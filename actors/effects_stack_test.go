// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// Stacks double, so a few more frames below the wait cost a shutdown of 50,000 machines another 800 MB.
func TestAWaitingShutdownKeepsASmallStack(t *testing.T) {
	if slow.UnderDetector {
		t.Skip("the race detector enlarges frames")
	}
	const count = 500
	stacks := func() float64 {
		runtime.GC() // each collection halves a stack that is mostly unused
		runtime.GC()
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return float64(m.StackInuse)
	}
	bubble.Test(t, func(t *testing.T) {
		w := newWorld(t, nil)
		w.m.set(func() { w.m.power, w.m.deaf = node.PowerOn, true })
		before := stacks()
		for i := range count {
			id := w.create(func(n *node.Node) { n.DriverInfo["ipmi_address"] = fmt.Sprintf("127.1.%d.%d", i/200, i%200+1) })
			w.must(id, node.SetPower{Target: node.SoftPowerOff})
		}
		time.Sleep(time.Second)
		require.EqualValues(t, count, w.f.stats.operations.Load())
		assert.Less(t, (stacks()-before)/count, 24e3, "bytes for each machine")
	})
}
