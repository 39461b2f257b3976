// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRestBeginsAfterTheLastWork(t *testing.T) {
	const calm = 45 * time.Second
	for name, x := range map[string]struct {
		from, to, ends time.Duration // it takes a whole core from one time to another
		rested         bool
	}{
		"idle":            {0, 0, calm, true},
		"late compaction": {30 * time.Second, 40 * time.Second, 36*time.Second + calm, true},
		"always busy":     {0, time.Hour, RestWait + calm, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			cpu := func() (float64, error) { return min(max(time.Since(began), x.from), x.to).Seconds(), nil }

			rested, err := awaitRest(t.Context(), calm, cpu)

			require.NoError(t, err)
			require.Equal(t, x.rested, rested, name)
			require.Equal(t, x.ends, time.Since(began), name)
		})
	}
}
