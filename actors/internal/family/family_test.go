// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package family

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/testkit/bubble"
	"ferrite/node"
	"ferrite/persistence"
)

// nodes is a store that holds only nodes.
type nodes struct {
	persistence.Store
	all []*node.Node
}

func (s *nodes) Nodes(_ *node.Node, fn func(*node.Node) bool) { slices.Values(s.all)(fn) }

func (s *nodes) Node(uuid string) (*node.Node, bool) {
	if i := slices.IndexFunc(s.all, func(n *node.Node) bool { return n.UUID == uuid }); i >= 0 {
		return s.all[i], true
	}
	return nil, false
}

func TestTheIndexFollowsChangesAndOrdersPower(t *testing.T) {
	parent, a, b := &node.Node{UUID: "p"}, &node.Node{UUID: "a", ParentNode: "p"}, &node.Node{UUID: "b", ParentNode: "p"}
	x := New(&nodes{all: []*node.Node{parent, b, a}}, nil)
	first := func(n *node.Node, act node.PowerState) []string {
		others, _ := x.SwitchFirst(n, node.Effect{Kind: node.DrivePower, Act: act})
		return others
	}
	assert.Equal(t, []string{"a", "b"}, first(parent, node.PowerOff))
	assert.Equal(t, []string{"p"}, first(a, node.PowerOn))
	assert.Empty(t, first(parent, node.PowerOn))
	assert.Empty(t, first(a, node.PowerOff))
	b.ParentNode = "a"
	x.Observe("b", b)
	assert.Equal(t, []string{"a"}, x.Children("p"))
	assert.Equal(t, []string{"b"}, x.Children("a"))
	parent.ParentNode = "b"
	assert.Empty(t, first(a, node.PowerOn), "nodes in a cycle would wait for each other")
}

func TestOrphansAreFoundWhenTheirParentIsDeleted(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := &nodes{all: []*node.Node{{UUID: "p"}, {UUID: "idle", ParentNode: "p"}, {UUID: "busy", ParentNode: "p", Intent: &node.Intent{}}}}
		x, found := New(s, nil), []string{}
		x.Load()
		go x.WatchOrphans(t.Context(), time.Hour, func(n *node.Node) { found = append(found, n.UUID) })
		synctest.Wait()
		assert.Empty(t, found)
		s.all = s.all[1:]
		x.Observe("p", nil)
		synctest.Wait()
		assert.Equal(t, []string{"idle"}, found)
	})
}
