// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package gcburst

import (
	"runtime/metrics"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func percent() uint64 {
	synctest.Wait()
	s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(s)
	return s[0].Value.Uint64()
}

func TestBurstEndsByItselfAndYieldsToGOGC(t *testing.T) {
	t.Setenv("GOGC", "")
	synctest.Test(t, func(t *testing.T) {
		for range 5 {
			Begin()
			time.Sleep(length * 3 / 4)
			require.EqualValues(t, 400, percent())
		}
		time.Sleep(2 * length)
		require.EqualValues(t, 100, percent())
		t.Setenv("GOGC", "100")
		Begin()
		require.EqualValues(t, 100, percent())
	})
}

func TestLargeHeapGrowsByBytesNotByFactor(t *testing.T) {
	require.Equal(t, 125, percentFor(1<<30))
}
