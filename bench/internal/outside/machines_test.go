// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func twoMachines(t *testing.T, protocol Protocol) *Fleet {
	t.Helper()
	turn := Turn{Protocol: protocol, Machines: 2}
	m, err := turn.startMachines(t.Context())
	require.NoError(t, err)
	return &Fleet{Turn: turn, machines: m}
}

func TestRepeatedFetchesOfASystemAreOneReading(t *testing.T) {
	f := twoMachines(t, Redfish)
	f.service = &Service{refetches: 2}
	f.gets[0].Add(3)
	f.gets[1].Add(6)

	require.InDelta(t, 3, f.readingsSoFar(), 0.01)
}

func TestAPowerOffIsTimedWhenItsBMCGetsIt(t *testing.T) {
	f := twoMachines(t, IPMI)
	f.BMC(0).Control("power off", netip.AddrPort{})
	f.BMC(1).Control("power on", netip.AddrPort{})
	before := time.Now()
	f.BMC(1).Control("power off", netip.AddrPort{})
	after := time.Now()

	arrived, err := f.awaitPowerOff(t.Context(), &client.Node{UUID: f.nodes[1].UUID})
	require.NoError(t, err)
	require.WithinRange(t, arrived, before, after)
}
