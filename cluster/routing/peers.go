// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"slices"
	"sync/atomic"

	"ferrite/cluster"
	"ferrite/node"
)

// Peers calls other conductors by name, for traffic that bypasses the nodes' actors.
type Peers struct {
	*Placement
	Router atomic.Pointer[cluster.Router] // nil in a lone conductor, and until the start has made it

	others atomic.Pointer[viewWithoutSelf]
}

type viewWithoutSelf struct{ of, rest *cluster.View }

// Successor names the conductor that would own a node without this one; "" = none.
func (p *Peers) Successor(n *node.Node) string {
	v, others := p.View(), p.others.Load()
	if others == nil || others.of != v {
		rest := slices.DeleteFunc(slices.Clone(v.Members), func(m cluster.Member) bool { return m.Name == p.self })
		others = &viewWithoutSelf{v, cluster.NewView(v.Seq, rest)}
		p.others.Store(others)
	}
	m, _ := others.rest.Owner(p.Key(n), n.ConductorGroup)
	return m.Name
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
