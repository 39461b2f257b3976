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
	mu     sync.Mutex
	states map[string]node.State // by node UUID
}

// reserveFlow applies max_concurrent_deploy and max_concurrent_clean to a request that the rules have accepted with the result next.
// It sees the committed flows of the whole cluster, and the uncommitted ones of this conductor.
func (f *Fleet) reserveFlow(m node.Msg, next *node.Node) error {
	request, _ := m.(node.SetProvision)
	limit := request.Limit(&f.live.Load().Policy)
	if limit.Max == 0 {
		return nil
	}
	s := &f.starting
	s.mu.Lock()
	defer s.mu.Unlock()
	running := 0
	for _, state := range s.states {
		if slices.Contains(limit.States, state) {
			running++
		}
	}
	f.cfg.Store.Nodes(nil, func(n *node.Node) bool {
		if slices.Contains(limit.States, n.ProvisionState) && s.states[n.UUID] == "" {
			running++
		}
		return true
	})
	if err := limit.Check(next, running); err != nil {
		return err
	}
	if s.states == nil {
		s.states = map[string]node.State{}
	}
	s.states[next.UUID] = next.ProvisionState
	return nil
}

// releaseFlow ends the reservation of a request whose commit has been answered.
func (f *Fleet) releaseFlow(m node.Msg, uuid string) {
	if _, ok := m.(node.SetProvision); ok {
		f.starting.mu.Lock()
		defer f.starting.mu.Unlock()
		delete(f.starting.states, uuid)
	}
}
