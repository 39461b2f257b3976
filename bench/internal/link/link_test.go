// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package link

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestConnectionsShareTheSpeedOfTheLink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, began := New("a", "b", 8e6), time.Now()
		near, far := net.Pipe()
		done := make(chan error)
		go func() {
			_, err := sender{near, l}.Write(make([]byte, 1e6))
			done <- err
		}()
		_, err := io.ReadFull(receiver{far, l}, make([]byte, 1e6))
		require.NoError(t, err)
		require.NoError(t, <-done)
		require.EqualValues(t, 2_000_000, l.Bytes())
		require.InDelta(t, 2, time.Since(began).Seconds(), 0.02)
	})
}
