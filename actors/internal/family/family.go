// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package family

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"ferrite/node"
	"ferrite/persistence"
)

// Index knows which nodes have a parent: few do, and a machine must not wait for a walk over all nodes before it is switched off.
type Index struct {
	store    persistence.Store
	log      *slog.Logger
	orphaned chan struct{} // wakes WatchOrphans

	mu       sync.RWMutex               // guards the fields below
	parent   map[string]string          // by child
	children map[string]map[string]bool // by parent
	loaded   bool                       // all nodes have been seen
}

// New returns an Index that loads itself at its first use.
func New(store persistence.Store, log *slog.Logger) *Index {
	return &Index{store: store, log: log, orphaned: make(chan struct{}, 1), parent: map[string]string{}, children: map[string]map[string]bool{}}
}

// Load indexes all nodes of the store.
func (x *Index) Load() {
	x.store.Nodes(nil, func(n *node.Node) bool { x.set(n.UUID, n.ParentNode); return true })
	x.mu.Lock()
	x.loaded = true
	x.mu.Unlock()
}

// Observe indexes a change of a node; n is nil if it was deleted. It wakes WatchOrphans when a parent was deleted, or when an orphan
// that was busy has changed.
func (x *Index) Observe(uuid string, n *node.Node) {
	parent := ""
	if n != nil {
		parent = n.ParentNode
	}
	if x.set(uuid, parent); n == nil && len(x.Children(uuid)) > 0 || x.missing(parent) {
		select {
		case x.orphaned <- struct{}{}:
		default:
		}
	}
}

func (x *Index) set(uuid, parent string) {
	x.mu.RLock()
	was := x.parent[uuid]
	x.mu.RUnlock()
	if was == parent {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.parent, uuid)
	if delete(x.children[was], uuid); len(x.children[was]) == 0 {
		delete(x.children, was)
	}
	if parent == "" {
		return
	}
	if x.children[parent] == nil {
		x.children[parent] = map[string]bool{}
	}
	x.parent[uuid], x.children[parent][uuid] = parent, true
}

// missing reports whether a node's parent_node names a node that does not exist.
func (x *Index) missing(parent string) bool {
	if parent == "" {
		return false
	}
	_, exists := x.store.Node(parent)
	return !exists
}

// WatchOrphans calls found for the idle nodes whose parent is gone, until ctx ends. Besides reacting to Observe it looks at all children
// at intervals, which finds what a crash or an older version left behind.
func (x *Index) WatchOrphans(ctx context.Context, every time.Duration, found func(*node.Node)) {
	for ctx.Err() == nil {
		x.mu.RLock()
		children := maps.Clone(x.parent)
		x.mu.RUnlock()
		for id := range children {
			if n, ok := x.store.Node(id); ok && n.Intent == nil && x.missing(n.ParentNode) {
				found(n)
			}
		}
		select {
		case <-x.orphaned:
		case <-time.After(every):
		case <-ctx.Done():
		}
	}
}

// Children returns the UUIDs of a node's children in order.
func (x *Index) Children(uuid string) []string {
	x.mu.RLock()
	loaded := x.loaded
	var ids []string
	if children := x.children[uuid]; len(children) > 0 {
		ids = slices.Sorted(maps.Keys(children))
	}
	x.mu.RUnlock()
	if !loaded {
		x.Load()
		return x.Children(uuid)
	}
	return ids
}

// Records returns the records of a node's children.
func (x *Index) Records(n *node.Node) (children []*node.Node) {
	for _, id := range x.Children(n.UUID) {
		if c, ok := x.store.Node(id); ok && c.ParentNode == n.UUID {
			children = append(children, c)
		}
	}
	return children
}

// ChildrenOn lists the children that have their power from n and are on.
func (x *Index) ChildrenOn(n *node.Node) []string {
	return slices.DeleteFunc(x.Children(n.UUID), func(id string) bool {
		c, ok := x.store.Node(id)
		return !ok || !c.Fed() || c.PowerState != node.PowerOn
	})
}

// SwitchFirst returns the nodes that must reach a power state before a power effect switches n: a child has power when its parent is on, and
// children are off before their parent is (spec power.md section 3).
func (x *Index) SwitchFirst(n *node.Node, e node.Effect) (others []string, want node.PowerState) {
	act := e.Act
	if i := n.Intent; i != nil && i.IsPowerAction() {
		act = i.Target // a reboot switches no other node
	}
	switch {
	case x.inCycle(n): // a cycle would deadlock
	case act == node.PowerOn && n.Fed():
		others = []string{n.ParentNode}
	case act == node.PowerOff:
		others = x.FedBy(n)
	}
	return others, act
}

// FedBy lists the children that have their power from n.
func (x *Index) FedBy(n *node.Node) (fed []string) {
	for _, child := range x.Records(n) {
		if child.Fed() {
			fed = append(fed, child.UUID)
		}
	}
	return fed
}

// inCycle reports whether a node's ancestors form a cycle.
func (x *Index) inCycle(n *node.Node) bool {
	if n.ParentNode == "" {
		return false
	}
	seen := map[string]bool{}
	for ; n != nil && !seen[n.UUID]; n, _ = x.store.Node(n.ParentNode) {
		seen[n.UUID] = true
	}
	return n != nil
}

// Redact returns a text about another node for the record of n, or the substitute if n's owner may not read it; the log then keeps the
// text. An operator may give a project's node a parent or a child that the project cannot see, or its machine a second node. The errors
// of such a node name it and its BMC, so they stay in its own record (A2).
func (x *Index) Redact(n *node.Node, other, text, substitute string) string {
	if o, ok := x.store.Node(other); !ok || n.PlacedOwner == "" || n.PlacedOwner == o.PlacedOwner {
		return text
	}
	x.log.Warn("a node is held up by one of another project", "node", n.UUID, "other", other, "reason", text)
	return substitute + "; ask an operator, who finds the reason in the conductor's log"
}
