// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"sync/atomic"

	"ferrite/cluster"
)

// Peers calls other conductors by name, for traffic that bypasses the nodes' actors.
type Peers struct {
	*Placement
	Router atomic.Pointer[cluster.Router] // nil in a lone conductor, and until the start has made it
}

// Digest changes with the members of the cluster.
func (p *Peers) Digest() uint64 { return p.View().Digest() }

// Call sends one request, at most once.
func (p *Peers) Call(ctx context.Context, conductor string, body []byte) ([]byte, error) {
	m, ok := p.Newest().Find(conductor)
	if router := p.Router.Load(); ok && router != nil {
		return router.Call(ctx, m.Remote, body)
	}
	return nil, cluster.ErrLost
}
