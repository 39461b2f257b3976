// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"fmt"
	"time"
)

type retryEnd struct{}

// RetryUntil makes all calls under ctx share one time for retries: after end a driver repeats nothing, and each request gets one try.
// Only the deadline of ctx cuts a request short. The caller reports how long it has tried, and how often (Error.Tries).
func RetryUntil(ctx context.Context, end time.Time) context.Context {
	return context.WithValue(ctx, retryEnd{}, end)
}

// RetryEnd returns the time given to RetryUntil; false = the driver's own limit applies.
func RetryEnd(ctx context.Context) (time.Time, bool) {
	end, ok := ctx.Value(retryEnd{}).(time.Time)
	return end, ok
}

// Backoff returns the pause after the given number of failed tries: first, then twice the last one, up to most.
func Backoff(first, most time.Duration, failed int) time.Duration {
	for ; failed > 1 && first < most; failed-- {
		first *= 2
	}
	return min(first, most)
}

// GaveUp is the end of an error's text that says how long and how often something was tried.
func GaveUp(took time.Duration, tries int) string {
	if tries == 1 {
		return fmt.Sprintf("gave up after %s and 1 try", took.Round(time.Second))
	}
	return fmt.Sprintf("gave up after %s and %d tries", took.Round(time.Second), tries)
}
