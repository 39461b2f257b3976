// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc/internal/controller"
)

func TestASlowControllerIsCountedAndLoggedOnce(t *testing.T) {
	var log strings.Builder
	e := start(t, func(c *Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	b := newBMC(t, nil)
	e.Open(b.place("another login"))
	queue := &e.Open(b.place(goodPassword)).host.queue
	synctest.Test(t, func(t *testing.T) {
		for _, system := range []string{"1", "2", "1"} {
			place, err := queue.Enter(t.Context(), controller.Request{System: system, Reading: true})
			require.NoError(t, err)
			time.Sleep(8 * time.Second)
			queue.Leave(place, controller.Answered)
		}
	})

	slowAt := func(d time.Duration) int { return e.SlowControllers(func() time.Duration { return d }) }
	require.Zero(t, slowAt(0), "the power sync is off")
	require.Zero(t, slowAt(12*time.Second))
	require.Equal(t, 1, slowAt(11*time.Second))
	require.Equal(t, 1, slowAt(time.Second))
	require.Equal(t, 1, strings.Count(log.String(), "bmc="+b.endpoint.String()+" needs=12s"))
}
