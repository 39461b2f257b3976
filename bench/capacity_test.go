// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var twoCores = host{cores: 2, memory: 16e9, descriptors: 20_000}

func TestCapacityEndsAtTheFirstLimit(t *testing.T) {
	const interval = 48 * time.Second // a turn of 45 s
	cheap := sweepCosts{reading: 30, node: 10_000}
	for name, x := range map[string]struct {
		setup
		costs            sweepCosts
		first            string
		nodes, enough    int
		perSubnet, files int
	}{
		"defaults":        {setup: setup{BMCs: 15_000, Interval: interval}, costs: cheap, first: "ipmi.rate", nodes: 225_000, perSubnet: 2250},
		"raised":          {setup: setup{BMCs: 15_000, Interval: interval, RateFactor: 10}, costs: cheap, first: limitMemory, nodes: 800_000, perSubnet: 22_500},
		"a login each":    {setup: setup{BMCs: 15_000, Interval: 320 * time.Second}, costs: cheap, first: "ipmi.handshake_rate", nodes: 300_000, perSubnet: 15_000},
		"unknown memory":  {setup: setup{BMCs: 15_000, Interval: interval, RateFactor: 10}, costs: sweepCosts{reading: 30}, first: limitCPU, nodes: 1_500_000, perSubnet: 22_500},
		"small but clear": {setup: setup{BMCs: 1000, Interval: interval}, costs: sweepCosts{reading: 150, node: 20_000}, first: "ipmi.rate", nodes: 225_000, perSubnet: 2250},
		"too small":       {setup: setup{BMCs: 100, Interval: interval}, costs: sweepCosts{reading: 150, node: 100_000}, first: limitMemory, nodes: 80_000, enough: 15_000, perSubnet: 2250},
		"small and fast":  {setup: setup{BMCs: 100, Interval: 9 * time.Second}, costs: sweepCosts{reading: 1000}, first: limitCPU, nodes: 8437, enough: 5000, perSubnet: 421},
		"descriptors":     {setup: setup{BMCs: 15_000, Interval: interval, Redfish: true}, costs: cheap, first: "file descriptors", nodes: 16_000},
		"connections":     {setup: setup{BMCs: 15_000, Interval: interval, Redfish: true}, costs: cheap, files: 1 << 20, first: "kept connections", nodes: 30_000},
		"closing":         {setup: setup{BMCs: 15_000, Interval: interval, Redfish: true, Idle: 1}, costs: sweepCosts{reading: 900}, first: limitCPU, nodes: 50_000, perSubnet: 2250},
		"closing, fast":   {setup: setup{BMCs: 15_000, Interval: 8 * time.Second, Redfish: true, Idle: 1}, costs: cheap, first: "redfish.connect_rate", nodes: 3750, perSubnet: 375},
	} {
		h := twoCores
		h.descriptors = max(h.descriptors, x.files)
		x.Paced = true
		c := capacity(x.setup, x.costs, h)
		assert.Equal(t, x.first, c.Limits[0].Resource, name)
		assert.InDelta(t, x.nodes, c.Nodes, 1, name)
		assert.Equal(t, x.enough, c.EnoughBMCs, name)
		assert.Equal(t, x.perSubnet, c.PerSubnet, name)
	}
}

func TestCapacityHeadsTheReportAndEndsTheSummary(t *testing.T) {
	const want = `Capacity (computed): one conductor on this host can read at least 22,200 nodes every 45s.
This run is too small to tell more, because an idle conductor's costs dominate it. Use --bmcs 15000.

- CPU: at least 22,200 nodes (50 % of 2 cores, at 1900 us for a reading)
- memory: at least 76,100 nodes (50 % of 16.0 GB, at 105 KB for a bare node; --real measures heavier ones)
- ipmi.rate: 210,000 nodes (the setting allows 5000 readings a second, for all conductors of a group together)

The rate limit of a subnet allows 2,109 of them in each IPv4 /24 or IPv6 /64.

The measured fleet of 100 kept the interval.
`
	c := capacity(setup{BMCs: 100, Interval: 45 * time.Second, Paced: true}, sweepCosts{reading: 1900, node: 105_000}, twoCores)
	c.Of, c.Kept = pacedName, true
	r := &Report{Bench: "sync", BMCs: 100, Date: "2026-01-02T00:00:00Z", Capacities: []Capacity{c}}
	page, err := r.Save(t.TempDir(), "")
	require.NoError(t, err)

	r, err = Load(strings.TrimSuffix(page, ".md") + ".json")
	require.NoError(t, err)
	require.Contains(t, r.Markdown(), "0 rounds\n\n"+want)
	const plan = "\nPlan with up to 22,200 nodes for a cluster of such hosts.\nA larger run may allow more.\n"
	require.Equal(t, "\n"+want+plan, SyncConfig{}.Summary(r))

	c.PerSubnet = 140
	require.NotContains(t, c.text(100), "holds this run up")
	require.Contains(t, c.text(1000), "holds this run up")
}

func TestTheSizeToPlanWithIsAtMostACell(t *testing.T) {
	require.Contains(t, advice([]Capacity{{Nodes: 210_000}}), "up to 50,000 nodes")
	require.Contains(t, advice([]Capacity{{Nodes: 210_000}, {Nodes: 16_000}}), "up to 16,000 nodes")
}

func TestAPacedSweepStandsApartFromRoundsAtFullSpeed(t *testing.T) {
	r := &Report{}
	paced := r.row(pacedName, "").set(figRate, 2).set(figCPU, 1900).set(figCollection, 1)
	engine := r.row(keptEngine, "").set(figRate, 90_000).set(figCPU, 8)
	echo := r.row(echoName, "").set(figRate, 100_000).set(figCPU, 7)
	r.sum()
	ratios(r)

	require.Equal(t, [][]*Row{{paced}, {engine, echo}}, r.tables())
	require.Equal(t, []*Row{engine, echo}, r.contenders()[0].rows)
}
