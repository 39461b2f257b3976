// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWorkIsMeasuredWhileTheConductorIsCalm(t *testing.T) {
	const s = time.Second
	for name, x := range map[string]struct {
		from, to    time.Duration   // the conductor uses a core
		measuredAt  []time.Duration // the work takes a second
		undisturbed bool
	}{
		"idle":                  {0, 0, []time.Duration{1 * s}, true},
		"busy after its start":  {0, 5 * s, []time.Duration{6 * s}, true},
		"busy from the work on": {1 * s, 5 * s, []time.Duration{1 * s, 6 * s}, true},
		"always busy":           {0, time.Hour, []time.Duration{10 * s}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			c := calm{window: s, patience: 10 * s, used: func() (time.Duration, error) { return min(max(time.Since(began), x.from), x.to), nil }}
			var at []time.Duration
			undisturbed, err := c.run(t.Context(), func(int) error {
				at = append(at, time.Since(began))
				time.Sleep(s)
				return nil
			})
			require.NoError(t, err)
			assert.Equal(t, x.measuredAt, at, name)
			assert.Equal(t, x.undisturbed, undisturbed, name)
			assert.Equal(t, x.to > 0, c.waitedFor > 0, name)
		})
	}
}
