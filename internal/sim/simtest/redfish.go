// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package simtest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/memnet"
)

// Redfish serves a fleet over Redfish until the test ends. With vendor "", BMC i has vendor i mod 5.
func Redfish(t testing.TB, fleet *sim.Fleet, vendor string) *redfish.Server {
	t.Helper()
	return RedfishWith(t, fleet, redfish.Config{Vendor: vendor})
}

// RedfishWith is Redfish with further settings.
func RedfishWith(t testing.TB, fleet *sim.Fleet, cfg redfish.Config) *redfish.Server {
	t.Helper()
	cfg.Listen = ":0"
	if n := memnet.Of(t); n != nil {
		ln, err := n.Listen("tcp", cfg.Listen)
		require.NoError(t, err)
		cfg.Listener, cfg.Dial = ln, n.DialContext
		cfg.SSH, err = n.Listen("tcp", ":0")
		require.NoError(t, err)
	}
	s, err := redfish.New(cfg, fleet)
	require.NoError(t, err)
	done := make(chan error, 1)
	go func() { done <- s.Run(context.Background()) }()
	t.Cleanup(func() {
		s.Close()
		assert.NoError(t, <-done)
	})
	return s
}
