// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package sensors

import (
	"sync"

	"ferrite/node"
)

// queue is the machines that a round of sensor readings has yet to read, by the network that their BMCs are in. A free worker picks
// the network with the fewest readers: a rack whose BMCs have all just died, each of which holds its reader for seconds, does not keep
// the others waiting.
type queue struct {
	mu   sync.Mutex // guards below
	nets []*subnet  // in the order of their oldest readings
	left int
}

// subnet is the machines of one network, those whose last reading is the oldest first.
type subnet struct {
	nodes []*node.Node
	busy  int // active readers
	lost  int // readings in a row that failed: they count as readers
}

// newQueue takes machines in the order in which they should be read; net names the network of each.
func newQueue(due []*node.Node, net func(*node.Node) string) *queue {
	q := &queue{left: len(due)}
	by := map[string]*subnet{}
	for _, n := range due {
		name := net(n)
		if by[name] == nil {
			by[name] = &subnet{}
			q.nets = append(q.nets, by[name])
		}
		by[name].nodes = append(by[name].nodes, n)
	}
	return q
}

// take returns the next machine and its network, which the caller passes to done; nil = none is left.
func (q *queue) take() (*node.Node, *subnet) {
	q.mu.Lock()
	defer q.mu.Unlock()
	var best *subnet
	for _, a := range q.nets {
		if len(a.nodes) > 0 && (best == nil || a.busy+a.lost < best.busy+best.lost) {
			best = a
		}
	}
	if best == nil {
		return nil, nil
	}
	n := best.nodes[0]
	best.nodes = best.nodes[1:]
	best.busy++
	q.left--
	return n, best
}

// done notes that a machine was read, or could not be.
func (q *queue) done(a *subnet, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	a.busy--
	if a.lost++; ok {
		a.lost = 0
	}
}
