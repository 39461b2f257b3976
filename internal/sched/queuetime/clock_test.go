// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package queuetime

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestADeadlineMovesByTheWaitUpToItsBound(t *testing.T) { // S9
	const s = time.Second
	for wait, want := range map[time.Duration]time.Duration{0: 10 * s, 25 * s: 35 * s, time.Hour: 70 * s} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			ctx, cancel := New(time.Minute).WithTimeout(t.Context(), 10*s, io.EOF)
			defer cancel()
			for range 2 { // waits at the same time count once
				defer time.AfterFunc(wait, Of(ctx).Stop()).Stop()
			}

			derived, stop := context.WithCancel(ctx)
			defer stop()
			<-derived.Done()
			require.ErrorIs(t, derived.Err(), context.DeadlineExceeded)
			end, _ := ctx.Deadline()
			require.Equal(t, want, time.Since(began))
			require.Equal(t, want, end.Sub(began))
			require.ErrorIs(t, context.Cause(derived), io.EOF)
		})
	}
}
