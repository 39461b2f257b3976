// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmc

import "context"

type startPace struct{}

// PaceStart makes each try of a power-on under ctx wait for its turn (P10).
func PaceStart(ctx context.Context, turn func(context.Context) error) context.Context {
	return context.WithValue(ctx, startPace{}, turn)
}

// StartIsPaced reports whether ctx comes from PaceStart.
func StartIsPaced(ctx context.Context) bool { return ctx.Value(startPace{}) != nil }

// AwaitStart is called by a driver before each try of a power command. It waits only under PaceStart.
func AwaitStart(ctx context.Context) error {
	turn, paced := ctx.Value(startPace{}).(func(context.Context) error)
	if !paced {
		return nil
	}
	return turn(ctx)
}
