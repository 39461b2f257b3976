// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package allocator

import (
	"iter"
	"math"
	"math/rand/v2"

	"ferrite/node"
	"ferrite/persistence"
)

// freeNodes are the nodes that an allocation may get. They follow the store's changes, so a round of the allocator does not walk the fleet.
// The zero value is empty and has to load.
type freeNodes struct {
	rev     node.Rev
	moved   uint64                  // ChangeLog.Moved at that time
	byClass map[string][]*node.Node // in random order
	slots   map[string]freeSlot     // by UUID
}

type freeSlot struct {
	class string
	index int
}

// update must not run while the nodes are read.
func (f *freeNodes) update(store persistence.Store) {
	now, moved := store.Applied(), store.Moved()
	var changes []persistence.Delta
	held := false
	if f.slots != nil && moved == f.moved { // a move is no change, but frees memory if the nodes are read again
		changes, held = store.Deltas(f.rev, now, math.MaxInt)
	}
	if !held {
		f.load(store)
	}
	for _, c := range changes {
		if c.Key.Kind == persistence.KindNode {
			f.remove(c.Key.ID)
		}
		if n, ok := c.Value.(*node.Node); ok {
			f.add(n)
		}
	}
	f.rev, f.moved = now, moved
}

func (f *freeNodes) load(store persistence.Store) {
	f.byClass = map[string][]*node.Node{}
	count := 0
	store.Nodes(nil, func(n *node.Node) bool {
		if node.Free(n) {
			f.byClass[n.ResourceClass] = append(f.byClass[n.ResourceClass], n)
			count++
		}
		return true
	})
	f.slots = make(map[string]freeSlot, count)
	for class, list := range f.byClass {
		rand.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		for i, n := range list {
			f.slots[n.UUID] = freeSlot{class, i}
		}
	}
}

func (f *freeNodes) add(n *node.Node) {
	if !node.Free(n) {
		return
	}
	list := append(f.byClass[n.ResourceClass], n)
	f.byClass[n.ResourceClass] = list
	i := rand.IntN(len(list)) // spreads nodes with equal traits
	f.set(len(list)-1, list[i])
	f.set(i, n)
}

func (f *freeNodes) remove(uuid string) {
	if at, ok := f.slots[uuid]; ok {
		list := f.byClass[at.class]
		f.set(at.index, list[len(list)-1])
		f.byClass[at.class] = list[:len(list)-1]
		delete(f.slots, uuid)
	}
}

func (f *freeNodes) set(i int, n *node.Node) {
	f.byClass[n.ResourceClass][i], f.slots[n.UUID] = n, freeSlot{n.ResourceClass, i}
}

// ofClass starts at a random node, so that a node that fails is not every allocation's first try.
func (f *freeNodes) ofClass(class string) iter.Seq[*node.Node] {
	list := f.byClass[class]
	start := rand.IntN(len(list) + 1)
	return func(yield func(*node.Node) bool) {
		for i := range list {
			if !yield(list[(start+i)%len(list)]) {
				return
			}
		}
	}
}

// among are the free nodes of a class among the candidates, in their order. The class "" stands for any.
func (f *freeNodes) among(class string, candidates []string) iter.Seq[*node.Node] {
	return func(yield func(*node.Node) bool) {
		for _, uuid := range candidates {
			at, isFree := f.slots[uuid]
			hasClass := class == "" || at.class == class
			if isFree && hasClass && !yield(f.byClass[at.class][at.index]) {
				return
			}
		}
	}
}

func noNodes(func(*node.Node) bool) {}

func where(nodes iter.Seq[*node.Node], keep func(*node.Node) bool) iter.Seq[*node.Node] {
	return func(yield func(*node.Node) bool) {
		nodes(func(n *node.Node) bool { return !keep(n) || yield(n) })
	}
}

func isEmpty(nodes iter.Seq[*node.Node]) bool {
	for range nodes {
		return false
	}
	return true
}
