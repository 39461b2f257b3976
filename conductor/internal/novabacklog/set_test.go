// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

// everyNode is a store in which each node exists.
type everyNode struct{ persistence.Store }

func (everyNode) Node(uuid string) (*node.Node, bool) { return &node.Node{UUID: uuid}, true }

func newSet(t *testing.T) *Set {
	store := memory.New(memory.Options{})
	t.Cleanup(func() { store.Close() })
	return &Set{Store: everyNode{store}}
}

func TestANodeWaitsUntilItsLastChangeIsSent(t *testing.T) {
	ctx, s := t.Context(), newSet(t)
	require.NoError(t, s.Add(ctx, []string{"a", "b", "a"}))
	require.ErrorIs(t, s.Take(ctx, 9, func([]*node.Node) error { return io.EOF }), io.EOF)
	assert.Equal(t, 2, s.Len())

	s = &Set{Store: s.Store}
	require.NoError(t, s.Take(ctx, 9, func([]*node.Node) error { return s.Add(ctx, []string{"a"}) }))
	assert.True(t, s.Has("a"), "it has changed again during the request")
	assert.False(t, s.Has("b"))
	assert.False(t, s.Empty())

	require.NoError(t, s.Take(ctx, 9, func([]*node.Node) error { return nil }))
	assert.True(t, s.Empty())
}

// cells is a Nova that fails each request with a node whose UUID has a prefix.
type cells struct {
	mu       sync.Mutex
	down     string
	requests int
}

func (c *cells) send(nodes []*node.Node) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.requests++
	for _, n := range nodes {
		if strings.HasPrefix(n.UUID, c.down) {
			return io.EOF
		}
	}
	return nil
}

// drain pauses as a Caller does, takes up to the first error, and returns the number of requests.
func (c *cells) drain(t *testing.T, s *Set) int {
	time.Sleep(2 * time.Second)
	c.requests = 0
	for !s.Empty() {
		if s.Take(t.Context(), 32, c.send) != nil {
			break
		}
	}
	return c.requests
}

func add(t *testing.T, s *Set, cell string, count int) {
	for i := range count {
		require.NoError(t, s.Add(t.Context(), []string{fmt.Sprint(cell, i)}))
	}
}

func TestFailingNodesHoldUpNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, nova := newSet(t), &cells{down: "a"}
		for range 2 { // with the failing ones, and after them
			add(t, s, "a", 100)
			add(t, s, "b", 4)
			nova.drain(t, s)
			assert.Equal(t, 100, s.Len())
		}
		assert.Equal(t, 1, nova.drain(t, s), "the others rest")

		nova.down = "none"
		assert.Equal(t, 100, nova.drain(t, s), "one success ends all rests")
		assert.True(t, s.Empty())
	})
}

func TestNovaReturnsWithoutOneCell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, nova := newSet(t), &cells{down: ""}
		add(t, s, "a", 200)
		nova.drain(t, s)
		add(t, s, "b", 4)
		nova.drain(t, s)

		nova.down = "a"
		for end := time.Now().Add(rest + 15*time.Second); time.Now().Before(end); {
			nova.drain(t, s)
		}
		assert.Equal(t, 200, s.Len())
	})
}
