// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package limits

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

const timeout = 2 * time.Second

func TestPatchesOfOnePathTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queues Turns[string]
		var writers sync.WaitGroup
		version := 0
		for range 150 {
			writers.Go(func() {
				leave, _ := queues.Enter("/v1/nodes/a", timeout)
				defer leave()
				read := version
				time.Sleep(5 * time.Millisecond)
				version = read + 1
			})
		}
		writers.Wait()
		require.Equal(t, 150, version)
		require.Empty(t, queues.queues)
	})
}

func TestAStuckPatchDelaysOnlyItsPathAndNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queues Turns[string]
		stuck, _ := queues.Enter("/v1/nodes/a", timeout)
		for path, want := range map[string]time.Duration{"/v1/nodes/a": timeout, "/v1/nodes/b": 0} {
			began := time.Now()
			leave, waited := queues.Enter(path, timeout)
			leave()
			require.Equal(t, want, time.Since(began))
			require.Equal(t, want > 0, waited)
		}
		stuck()
		require.Empty(t, queues.queues)
	})
}
