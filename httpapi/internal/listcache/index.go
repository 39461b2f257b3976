// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package listcache

import (
	"cmp"
	"math"
	"strings"
	"sync"
	"time"

	"github.com/google/btree"

	"ferrite/node"
	"ferrite/node/inventory/wire"
	"ferrite/persistence"
)

const (
	indexIdle   = 10 * time.Minute // an index that no list has used for so long is dropped
	indexRenew  = 30 * time.Second // an index that holds values from before a move is rebuilt at most so often
	indexDegree = 32
	indexBatch  = 1024 // changes read under one hold of the store's lock
)

// indexedFilters compare one sortable field with one value. A list uses the first that it names, so the most selective ones lead.
var indexedFilters = []string{
	"instance_uuid", "instance_name", "fault", "lessee", "owner", "shard", "provision_state", "resource_class", "conductor_group", "driver", "maintenance", "retired",
}

// nodeIndex holds all nodes in the order of one field, then of creation. The first list that needs it builds it, and later lists
// bring it up to date, so commits do no work for it.
type nodeIndex struct {
	compare func(a, b *node.Node) int

	mu       sync.Mutex // guards the fields below
	tree     *btree.BTreeG[*node.Node]
	snapshot *btree.BTreeG[*node.Node] // copy of tree for readers, nil = outdated
	rev      node.Rev
	built    time.Time
	moved    uint64 // ChangeLog.Moved at that time
	expiry   *time.Timer
}

// Indexes has an index, at first empty, for each sort key.
type Indexes struct {
	byKey map[string]*nodeIndex
	src   source
}

// source is the replica that indexes are built from.
type source struct {
	nodes   func(after *node.Node, fn func(*node.Node) bool)
	changes persistence.ChangeLog
}

// Query describes a page of nodes.
type Query struct {
	SortKey string // "id" = the order of creation
	Desc    bool
	After   *node.Node // nil = from the start
}

// NewIndexes indexes the nodes of a replica.
func NewIndexes(nodes func(after *node.Node, fn func(*node.Node) bool), changes persistence.ChangeLog) *Indexes {
	all := map[string]*nodeIndex{"id": {compare: func(_, _ *node.Node) int { return 0 }}}
	for _, f := range wire.Nodes.Fields {
		if f.Compare != nil {
			all[f.Name] = &nodeIndex{compare: f.Compare}
		}
	}
	return &Indexes{all, source{nodes, changes}}
}

// Clear frees all indexes.
func (all *Indexes) Clear() {
	for _, x := range all.byKey {
		x.clear()
	}
}

func (x *nodeIndex) clear() {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.expiry != nil {
		x.expiry.Stop()
	}
	x.tree, x.snapshot, x.expiry = nil, nil, nil
}

func (x *nodeIndex) less(a, b *node.Node) bool {
	if c := x.compare(a, b); c != 0 {
		return c < 0
	}
	return ByCreation(a, b) < 0
}

// ByCreation orders nodes as they were created.
func ByCreation(a, b *node.Node) int {
	if c := cmp.Compare(a.Created, b.Created); c != 0 {
		return c
	}
	return strings.Compare(a.UUID, b.UUID)
}

// current is the index with every change that the replica has applied; nil = commits outran the build.
func (x *nodeIndex) current(src *source) *btree.BTreeG[*node.Node] {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.expiry == nil {
		x.expiry = time.AfterFunc(indexIdle, x.clear)
	}
	x.expiry.Reset(indexIdle)
	if moved := src.changes.Moved(); x.tree == nil || moved != x.moved && time.Since(x.built) >= indexRenew || !x.catchUp(src) {
		x.built, x.moved = time.Now(), moved
		x.tree, x.snapshot, x.rev = btree.NewG(indexDegree, x.less), nil, src.changes.Applied()
		src.nodes(nil, func(n *node.Node) bool { x.tree.ReplaceOrInsert(n); return true })
		if !x.catchUp(src) {
			return nil
		}
	}
	if x.snapshot == nil {
		x.snapshot = x.tree.Clone()
	}
	return x.snapshot
}

// catchUp replays changes to the very newest one. A new tree may hold some of them already; the replay ends at the same values.
func (x *nodeIndex) catchUp(src *source) bool {
	for {
		list, ok := src.changes.Deltas(x.rev, math.MaxUint64, indexBatch)
		for _, d := range list {
			if n, is := d.Old.(*node.Node); is {
				x.tree.Delete(n)
			}
			if n, is := d.Value.(*node.Node); is {
				x.tree.ReplaceOrInsert(n)
			}
			x.rev, x.snapshot = d.Rev, nil
		}
		if len(list) < indexBatch {
			return ok
		}
	}
}

// Walk yields the candidates for a page in its order, starting after its marker. filter returns the value that a list asks
// of a field. Walk reports false if no index helps.
func (all *Indexes) Walk(q Query, filter func(name string) (string, bool), fn func(*node.Node) bool) bool {
	key, start := q.SortKey, q.After
	var probe *node.Node
	if key == "id" {
		if key, probe = indexedFilter(q, filter); probe != nil {
			start = probe
		}
	}
	x := all.byKey[key]
	if x == nil || key == "id" && !q.Desc {
		return false
	}
	tree := x.current(&all.src)
	visit := func(n *node.Node) bool {
		if probe != nil && x.compare(n, probe) != 0 {
			return false
		}
		isMarker := start != nil && n.Created == start.Created && n.UUID == start.UUID && x.compare(n, start) == 0
		return isMarker || fn(n)
	}
	switch {
	case tree == nil:
		return false
	case start == nil && q.Desc:
		tree.Descend(visit)
	case start == nil:
		tree.Ascend(visit)
	case q.Desc:
		tree.DescendLessOrEqual(start, visit)
	default:
		tree.AscendGreaterOrEqual(start, visit)
	}
	return true
}

// indexedFilter picks a filter of a list in creation order. The probe has the wanted value and stands where the page begins.
func indexedFilter(q Query, filter func(name string) (string, bool)) (key string, probe *node.Node) {
	for _, name := range indexedFilters {
		value, given := filter(name)
		if !given || strings.Contains(value, ",") { // a list of shards
			continue
		}
		probe = &node.Node{}
		if f, _ := wire.Nodes.Field(name); f.Set(probe, value) != nil {
			continue
		}
		switch {
		case q.After != nil:
			probe.Created, probe.UUID = q.After.Created, q.After.UUID
		case q.Desc:
			probe.Created = math.MaxUint64
		}
		return name, probe
	}
	return "id", nil
}
