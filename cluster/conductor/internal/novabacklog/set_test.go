// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package novabacklog

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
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

func newSet(t *testing.T, nova *cells) *Set {
	store := memory.New(memory.Options{})
	t.Cleanup(func() { store.Close() })
	return &Set{Store: everyNode{store}, Accepted: nova.accepted.Load}
}

func TestANodeWaitsUntilItsLastChangeIsSent(t *testing.T) {
	nova := &cells{down: "none"}
	ctx, s := t.Context(), newSet(t, nova)
	require.NoError(t, s.Add(ctx, []string{"a", "b", "a"}))
	require.ErrorIs(t, s.Take(ctx, 9, func([]*node.Node) error { return io.EOF }), io.EOF)
	assert.Equal(t, 2, s.Len())

	s = &Set{Store: s.Store, Accepted: s.Accepted}
	for range 2 {
		require.NoError(t, s.Take(ctx, 9, func(nodes []*node.Node) error { return errors.Join(nova.send(nodes), s.Add(ctx, []string{"a"})) }))
	}
	assert.True(t, s.Has("a"), "it has changed again during the request")
	assert.False(t, s.Has("b"))
	assert.False(t, s.Empty())

	require.NoError(t, s.Take(ctx, 9, nova.send))
	assert.True(t, s.Empty())
}

// cells is a Nova that fails each request with a node whose UUID has a prefix.
type cells struct {
	mu       sync.Mutex
	down     string
	lucky    int // each such request succeeds anyway; 0 = none does
	requests int
	accepted atomic.Uint64
}

func (c *cells) send(nodes []*node.Node) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.requests++
	isLucky := c.lucky > 0 && c.requests%c.lucky == 0
	for _, n := range nodes {
		if strings.HasPrefix(n.UUID, c.down) && !isLucky {
			return io.EOF
		}
	}
	c.accepted.Add(uint64(len(nodes)))
	return nil
}

// drain pauses as a Caller does, takes up to the first error, and returns the number of requests.
func (c *cells) drain(t *testing.T, s *Set) int {
	time.Sleep(2 * time.Second)
	before := c.requests
	for !s.Empty() {
		if s.Take(t.Context(), 32, c.send) != nil {
			break
		}
	}
	return c.requests - before
}

func add(t *testing.T, s *Set, cell string, count int) {
	for i := range count {
		require.NoError(t, s.Add(t.Context(), []string{fmt.Sprint(cell, i)}))
	}
}

func TestANovaInTroubleGetsFewRequests(t *testing.T) { // N3
	for _, lucky := range []int{0, 20} {
		synctest.Test(t, func(t *testing.T) {
			nova := &cells{lucky: lucky}
			s := newSet(t, nova)
			for range 2 { // the second outage begins as gently as the first
				nova.down, nova.requests = "", 0
				add(t, s, "a", 300)
				for range 30 {
					nova.drain(t, s)
				}
				assert.LessOrEqual(t, nova.requests, 30+lucky/2)

				nova.down = "none"
				assert.LessOrEqual(t, nova.drain(t, s), 14)
				assert.True(t, s.Empty())
			}
		})
	}
}

func TestOneFailingNodeHoldsUpNoOthers(t *testing.T) { // N3
	for _, later := range []int{0, 1, 2, 150, 299} {
		synctest.Test(t, func(t *testing.T) {
			nova := &cells{down: "a"}
			s := newSet(t, nova)
			add(t, s, "b", 299-later)
			add(t, s, "a", 1)
			add(t, s, "c", later)

			nova.drain(t, s)
			if later == 0 { // it came first and alone, like the start of an outage
				nova.drain(t, s)
			}
			assert.Equal(t, 1, s.Len(), "before %d others", later)
			assert.Equal(t, 1, nova.drain(t, s))
		})
	}
}

func TestNewUpdatesPassAFailingCell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nova := &cells{down: "a"}
		s := newSet(t, nova)
		for range 2 { // with the failing ones, and after them
			add(t, s, "a", 100)
			add(t, s, "b", 4)
			nova.drain(t, s)
			assert.Equal(t, 100, s.Len())
		}
		assert.Equal(t, 1, nova.drain(t, s))

		nova.down = "none"
		nova.drain(t, s)
		assert.True(t, s.Empty())
	})
}

func TestUpdatesThatPassTheBacklogSpeedItUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nova := &cells{down: "a"}
		s := newSet(t, nova)
		add(t, s, "b", 4)
		add(t, s, "a", 100)
		for range 5 {
			nova.drain(t, s)
			nova.accepted.Add(16)
		}
		assert.Equal(t, 100, s.Len())
	})
}

func TestNovaReturnsWithoutOneCell(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nova := &cells{down: ""}
		s := newSet(t, nova)
		add(t, s, "a", 200)
		nova.drain(t, s)
		add(t, s, "b", 4)
		nova.drain(t, s)

		nova.down = "a"
		nova.drain(t, s)
		assert.Equal(t, 201, s.Len(), "the untried ones go first")
		for range 200 {
			nova.drain(t, s)
		}
		assert.Equal(t, 200, s.Len(), "each node gets its turn")
	})
}

func TestInstancesThatHangWaitSideBySide(t *testing.T) { // N3
	synctest.Test(t, func(t *testing.T) {
		nova := &cells{down: "a"}
		s := newSet(t, nova)
		add(t, s, "b", 2)
		add(t, s, "a", 18)
		hang := func(nodes []*node.Node) error {
			err := nova.send(nodes)
			if err != nil {
				time.Sleep(10 * time.Second)
			}
			return err
		}

		began := time.Now()
		for s.Len() > 18 {
			if s.Take(t.Context(), 32, hang) != nil {
				time.Sleep(2 * time.Second)
			}
		}
		took := time.Since(began)
		assert.Less(t, took, 2*time.Minute, "one after the other, they need 216 s")
		assert.Less(t, nova.requests, int(took/(2*time.Second)))
	})
}
