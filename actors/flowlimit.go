// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"slices"
	"sync"

	"ferrite/node"
)

// startingFlows holds the flows that have passed their limit and are not in the replica yet.
type startingFlows struct {
	mu    sync.Mutex
	nodes map[string]*node.Node // by UUID, as they will be
}

// reserveFlow applies the max_concurrent settings to a request that the rules have accepted with the result next.
// It sees the committed flows of the whole cluster, and the uncommitted ones of this conductor.
func (f *Fleet) reserveFlow(m node.Msg, next *node.Node) error {
	request, _ := m.(node.SetProvision)
	limit := request.Limit(&f.live.Load().Policy)
	if limit.Max == 0 && limit.Share == 0 {
		return nil
	}
	s := &f.starting
	s.mu.Lock()
	defer s.mu.Unlock()
	running, ofProject := 0, 0
	count := func(n *node.Node) {
		if slices.Contains(limit.States, n.ProvisionState) {
			running++
			if n.Project() == next.Project() {
				ofProject++
			}
		}
	}
	for _, n := range s.nodes {
		count(n)
	}
	f.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if s.nodes[n.UUID] == nil {
			count(n)
		}
		return true
	})
	if err := limit.Check(next, running, ofProject); err != nil {
		return err
	}
	if s.nodes == nil {
		s.nodes = map[string]*node.Node{}
	}
	s.nodes[next.UUID] = next
	return nil
}

// releaseFlow ends the reservation of a request whose commit has been answered.
func (f *Fleet) releaseFlow(m node.Msg, uuid string) {
	if _, ok := m.(node.SetProvision); ok {
		f.starting.mu.Lock()
		defer f.starting.mu.Unlock()
		delete(f.starting.nodes, uuid)
	}
}
