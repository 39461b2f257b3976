// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestCloseEndsIdleAndStartingWorkers(t *testing.T) {
	e := New(Config{Linger: time.Hour})
	for range 100 {
		go e.worker(&Handle{})
	}
	e.work <- &Handle{} // at least one was idle
	require.NoError(t, e.Close(t.Context()))
	goleak.VerifyNone(t)
}
