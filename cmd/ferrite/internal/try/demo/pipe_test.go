// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
)

func TestOnlyItsOwnClosedOutputEndsTheDemo(t *testing.T) {
	pipe := func() (r, w *os.File) {
		r, w, err := os.Pipe()
		require.NoError(t, err)
		t.Cleanup(func() { r.Close(); w.Close() })
		return r, w
	}
	_, open := pipe()
	reader, closed := pipe()
	running, stop := untilOutputCloses(t.Context(), open)
	defer stop()
	ended, stop := untilOutputCloses(t.Context(), closed)
	defer stop()

	require.NoError(t, reader.Close())
	testwait.Until(t, "the signal", func() bool {
		_, _ = closed.WriteString("x") // both get the signal
		return ended.Err() != nil
	})
	assert.False(t, testwait.Poll(50*time.Millisecond, func() bool { return running.Err() != nil }))
}
