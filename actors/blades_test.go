// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/ipmi"
	"ferrite/bmc/ipmi/engine"
	"ferrite/internal/sim"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/memnet"
	"ferrite/node"
)

// The changes of a whole chassis take twice as long as one operation may retry.
func TestBladesWaitForTheirTurnOffTheClock(t *testing.T) { // S9
	bubble.Test(t, func(t *testing.T) {
		network := memnet.Use(t)
		fleet := simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Blades = wireBMCs, wireBMCs })
		cfg := ipmi.Defaults()
		cfg.CommandRetryTimeout, cfg.MinCommandInterval = wireRetry, wireRetry/12
		cfg.Timeouts = []time.Duration{wireRetry / 20, wireRetry / 5, wireRetry / 2}
		cfg.Listen = func() engine.Socket { return network.ListenUDP() }
		client, err := ipmi.New(cfg)
		require.NoError(t, err)
		t.Cleanup(func() { client.Close(context.Background()) })
		w, ids := wireWorld(t, fleet, map[string]*bmc.Driver{"ipmitool": client.Driver()}, func(i int, n *node.Node) {
			n.DriverInfo = fleet.Nodes()[i].DriverInfo
			n.DriverInfo["ipmi_port"] = fmt.Sprint(fleet.Addr(i).Port())
		})
		began := time.Now()
		for _, id := range ids {
			w.must(id, node.SetPower{Target: node.PowerOff})
		}
		for i, id := range ids {
			assert.Empty(t, w.wait(id, "the end", idle).LastError)
			assert.False(t, fleet.BMC(i).Power())
		}
		assert.GreaterOrEqual(t, time.Since(began), (wireBMCs-1)*cfg.MinCommandInterval)
	})
}

func TestAbsentBladesAreNoNetworkFailure(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w, ids, ms := rackOf(t, 30)
		for _, m := range ms[1:] {
			m.set(func() { m.readErr = &bmc.Error{Reached: true, Err: errors.New("NAK on write")} })
		}
		w.rounds(4, ids)
		assert.Zero(t, w.f.Stats().SubnetsDown)
		ms[0].set(func() { ms[0].power = node.PowerOn })
		w.rounds(2, ids)
		w.wait(ids[0], "the neighbour to be followed", func(n *node.Node) bool { return n.PowerState == node.PowerOn })
		w.wait(ids[1], "a power failure", func(n *node.Node) bool { return n.Maintenance })
	})
}

// claimedLines keeps the last claim. A line is closed when its claim changes.
type claimedLines struct {
	dyingLines
	claim atomic.Value
}

func (l *claimedLines) Track(_ *node.Node, claim string) { l.claim.Store(claim) }

func TestANodeThatBecomesABladeLosesTheLineToItsChassis(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		lines := &claimedLines{}
		w, id := lineWorld(t, lines, func(c *Config) { c.Drivers["ipmitool"].Skills = &ipmi.Skills })
		before := lines.claim.Load()
		n, _ := w.store.Node(id)
		want := *n
		want.DriverInfo = map[string]any{"ipmi_bridging": "single", "ipmi_target_channel": "7", "ipmi_target_address": "0x82"}
		maps.Copy(want.DriverInfo, n.DriverInfo)
		w.must(id, node.UpdateNode{Base: n.Outer, Want: &want, Changed: []string{"driver_info"}})
		until(t, "another claim", func() bool { return lines.claim.Load() != before })
	})
}
