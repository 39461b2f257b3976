// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package allocator

import (
	"context"
	"iter"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// site is the store and the Changer of an allocator.
type site struct {
	persistence.Store
	nodes  []*node.Node
	deltas []persistence.Delta
	failed bool
	moved  uint64
}

func (s *site) Moved() uint64 { return s.moved }

func (*site) Applied() node.Rev { return 1 }

func (*site) Holder(string) (persistence.Key, bool) { return persistence.Key{}, false }

func (s *site) Nodes(_ *node.Node, fn func(*node.Node) bool) { slices.Values(s.nodes)(fn) }

func (s *site) Deltas(_, _ node.Rev, _ int) ([]persistence.Delta, bool) { return s.deltas, true }

func (s *site) Change(context.Context, node.Meta, inventory.Change) (any, error) {
	s.failed = true
	return nil, nil
}

func free(uuid, class string, traits ...string) *node.Node {
	return &node.Node{UUID: uuid, ResourceClass: class, Traits: traits, ProvisionState: node.Available, PowerState: node.PowerOff}
}

func TestCandidatesFollowTheStore(t *testing.T) {
	s := &site{nodes: []*node.Node{free("a", "gold", "T"), free("b", "gold"), free("c", "tin"), {UUID: "busy", ResourceClass: "gold"}}}
	a := &Allocator{Store: s}
	candidates := func(x inventory.Allocation) (ids []string) {
		a.free.update(s)
		nodes, why := a.candidates(&x, nil)
		for n := range nodes {
			ids = append(ids, n.UUID)
		}
		assert.Equal(t, ids == nil, why != "", "there is a reason exactly when there is no node")
		return ids
	}
	assert.ElementsMatch(t, []string{"a", "b"}, candidates(inventory.Allocation{ResourceClass: "gold"}))
	assert.Equal(t, []string{"a"}, candidates(inventory.Allocation{ResourceClass: "gold", Traits: []string{"T"}}))
	assert.Equal(t, []string{"b", "a"}, candidates(inventory.Allocation{ResourceClass: "gold", CandidateNodes: []string{"b", "c", "busy", "a"}}))
	assert.Empty(t, candidates(inventory.Allocation{ResourceClass: "gold", PlacedOwner: "blue"}))
	assert.Equal(t, []string{"c", "a"}, candidates(inventory.Allocation{Selector: "*", Selected: []string{"c", "busy", "a"}}))
	assert.Empty(t, candidates(inventory.Allocation{Selector: "none", ResourceClass: "gold"}))
	s.deltas = make([]persistence.Delta, 2)
	s.deltas[0].Key = persistence.Key{Kind: persistence.KindNode, ID: "a"}
	s.deltas[1].Key, s.deltas[1].Value = persistence.Key{Kind: persistence.KindNode, ID: "c"}, free("c", "gold")
	assert.ElementsMatch(t, []string{"b", "c"}, candidates(inventory.Allocation{ResourceClass: "gold"}))
	assert.Empty(t, candidates(inventory.Allocation{ResourceClass: "tin"}))
}

func TestAnAllocationFailsOnlyWhenEveryOwnerHasRefused(t *testing.T) {
	refused, away := &node.Error{Op: "Allocate", Kind: node.Conflict}, &node.Error{Op: "Allocate", Kind: node.Unavailable}
	for _, c := range []struct {
		answers            []error
		got, ended, failed bool
	}{
		{[]error{refused, nil}, true, true, false},
		{[]error{away, refused}, false, false, false},
		{[]error{refused, refused}, false, true, true},
	} {
		s, asked := &site{}, 0
		a := &Allocator{Resources: s, Do: func(context.Context, string, node.Meta, node.Msg) (any, error) {
			asked++
			return nil, c.answers[asked-1]
		}}
		nodes := []*node.Node{free("a", ""), free("b", ""), nil}
		got, ended := a.place(t.Context(), &inventory.Allocation{}, slices.Values(nodes[:2]), "", func(iter.Seq[*node.Node]) *node.Node { return nodes[asked] })
		assert.Equal(t, []bool{c.got, c.ended, c.failed}, []bool{got, ended, s.failed}, "%v", c.answers)
	}
}

func TestFreeNodesAreReadAgainAfterAMove(t *testing.T) {
	s := &site{nodes: []*node.Node{free("a", "gold")}}
	var f freeNodes
	f.update(s)
	s.nodes, s.moved = []*node.Node{free("a", "gold")}, 1
	f.update(s)
	assert.Same(t, s.nodes[0], f.byClass["gold"][0])
}
