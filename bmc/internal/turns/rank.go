// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package turns

import (
	"context"

	"ferrite/node"
)

// Rank sorts reboots, the oldest first; "" = the call belongs to none.
type Rank string

type rankKey struct{}

// For returns a context that carries the rank of a node's operation.
func For(ctx context.Context, n *node.Node) context.Context {
	if n.Intent == nil || !n.Intent.Target.IsReboot() {
		return ctx
	}
	began := n.Intent.Since.UTC().Format("20060102150405.000000")
	return context.WithValue(ctx, rankKey{}, Rank(began+n.Intent.ID))
}

// RankOf returns what For has put into a context.
func RankOf(ctx context.Context) Rank {
	rank, _ := ctx.Value(rankKey{}).(Rank)
	return rank
}
