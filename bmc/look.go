// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import (
	"context"
	"sync"
)

// Look lets the calls for one node share what its BMC has answered, within one operation. It ends with the first command. Those calls
// compare the machine only once, so what they have read counts only after a further comparison outside the look (I2).
type Look struct {
	once  sync.Once
	state any // the driver's
}

type lookKey struct{}

// WithLook returns a context whose calls share a look; nil = each call reads for itself.
func WithLook(ctx context.Context, l *Look) context.Context {
	return context.WithValue(ctx, lookKey{}, l)
}

// LookOf returns a driver's state of the context's look, which the first call begins; nil = there is no look.
func LookOf[T any](ctx context.Context, begin func() *T) *T {
	l, _ := ctx.Value(lookKey{}).(*Look)
	if l == nil {
		return nil
	}
	l.once.Do(func() { l.state = begin() })
	state, _ := l.state.(*T)
	return state
}
