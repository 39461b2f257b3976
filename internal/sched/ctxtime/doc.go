// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package ctxtime waits for as long as a context allows.
package ctxtime

import (
	"context"
	"time"
)

// Sleep waits for d, or until ctx ends. It reports whether ctx is still live.
func Sleep(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err() == nil
}

// ToBeat returns the time until the clock's next multiple of an interval: more than 0, and at most the interval. Loops that wait for it
// wake the process together. In an idle process, waking up costs more than the work of all loops.
func ToBeat(interval time.Duration) time.Duration {
	return interval - time.Duration(time.Now().UnixNano())%interval
}
