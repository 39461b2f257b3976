// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package simtest starts simulated BMCs for the length of a test. They use the test's network in memory, if it has one (memnet.Use).
package simtest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim"
	"ferrite/internal/testkit/memnet"
)

// Fleet runs four simulated BMCs on loopback until the test ends. change, if not nil, edits the configuration.
func Fleet(t testing.TB, change func(*sim.Config)) *sim.Fleet {
	t.Helper()
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Listen = 4, "0.0.0.0:0"
	if n := memnet.Of(t); n != nil {
		cfg.Socket = n.ListenUDP()
	}
	if change != nil {
		change(&cfg)
	}
	f, err := sim.New(cfg)
	require.NoError(t, err)
	done := make(chan error, 1)
	go func() { done <- f.Run(context.Background()) }()
	t.Cleanup(func() {
		f.Close()
		assert.NoError(t, <-done)
	})
	return f
}
