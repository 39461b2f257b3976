// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import "context"

type (
	resendHook struct{}
	recheck    struct{}
)

// OnResend has a function called if a power command under ctx was sent again because a packet got no answer (S27).
func OnResend(ctx context.Context, resent func()) context.Context {
	return context.WithValue(ctx, resendHook{}, resent)
}

// NoteResend is called by a driver for that, before SetPower returns and on its goroutine.
func NoteResend(ctx context.Context) {
	if resent, ok := ctx.Value(resendHook{}).(func()); ok {
		resent()
	}
}

// Recheck makes SetPower of a Reliable driver send nothing. It only fails with ErrOtherWay if the machine will not go off.
func Recheck(ctx context.Context) context.Context { return context.WithValue(ctx, recheck{}, true) }

// IsRecheck reports whether ctx comes from Recheck.
func IsRecheck(ctx context.Context) bool { return ctx.Value(recheck{}) != nil }
