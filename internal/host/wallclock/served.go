// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wallclock

import (
	"context"
	"time"
)

type servedKey struct{}

// WithServedSince notes since when this process has served the record that a call is about. Earlier times in that
// record may come from another clock.
func WithServedSince(ctx context.Context, since time.Time) context.Context {
	return context.WithValue(ctx, servedKey{}, since)
}

// ServedSince returns that moment; zero = long ago.
func ServedSince(ctx context.Context) time.Time {
	since, _ := ctx.Value(servedKey{}).(time.Time)
	return since
}
