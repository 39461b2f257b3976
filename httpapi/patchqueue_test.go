// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPatchesOfOnePathTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queues patchQueues
		var writers sync.WaitGroup
		version := 0
		for range 150 {
			writers.Go(func() {
				leave, _ := queues.enter("/v1/nodes/a")
				defer leave()
				read := version
				time.Sleep(5 * time.Millisecond)
				version = read + 1
			})
		}
		writers.Wait()
		require.Equal(t, 150, version)
		require.Empty(t, queues.byPath)
	})
}

func TestAStuckPatchDelaysOnlyItsPathAndNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var queues patchQueues
		stuck, _ := queues.enter("/v1/nodes/a")
		for path, want := range map[string]time.Duration{"/v1/nodes/a": patchQueueWait, "/v1/nodes/b": 0} {
			began := time.Now()
			leave, waited := queues.enter(path)
			leave()
			require.Equal(t, want, time.Since(began))
			require.Equal(t, want > 0, waited)
		}
		stuck()
		require.Empty(t, queues.byPath)
	})
}
