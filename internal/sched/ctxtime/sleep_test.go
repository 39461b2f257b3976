// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ctxtime_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/sched/ctxtime"
)

func TestSleepEndsWithItsTimeOrItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		began := time.Now()
		assert.True(t, ctxtime.Sleep(ctx, 0))
		assert.True(t, ctxtime.Sleep(ctx, time.Second))
		assert.Equal(t, time.Second, time.Since(began))
		assert.False(t, ctxtime.Sleep(ctx, time.Hour))
		assert.Equal(t, time.Minute, time.Since(began))
		assert.False(t, ctxtime.Sleep(ctx, 0), "an ended context wins over a time that has passed")
	})
}
