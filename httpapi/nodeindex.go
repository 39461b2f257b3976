// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"math"
	"strings"
	"sync"
	"time"

	"github.com/google/btree"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

const (
	indexIdle   = 10 * time.Minute // an index that no list has used for so long is dropped
	indexDegree = 32
	indexBatch  = 1024 // changes read under one hold of the store's lock
)

// indexedFilters compare one sortable field with one value. A list uses the first that it names, so the most selective ones lead.
var indexedFilters = []string{
	"instance_uuid", "instance_name", "fault", "lessee", "owner", "shard", "provision_state", "resource_class", "conductor_group", "driver", "maintenance", "retired",
}

// nodeIndex holds all nodes in the order of one field, then of creation. The first list that needs it builds it, and later lists
// bring it up to date, so commits do no work for it (ADR 24).
type nodeIndex struct {
	compare func(a, b *node.Node) int

	mu       sync.Mutex // guards the fields below
	tree     *btree.BTreeG[*node.Node]
	snapshot *btree.BTreeG[*node.Node] // copy of tree for readers, nil = outdated
	rev      node.Rev
	expiry   *time.Timer
}

// nodeIndexes has an index, at first empty, for each sort key.
type nodeIndexes map[string]*nodeIndex

func newNodeIndexes() nodeIndexes {
	all := nodeIndexes{"id": {compare: func(_, _ *node.Node) int { return 0 }}}
	for _, f := range wire.Nodes.Fields {
		if f.Compare != nil {
			all[f.Name] = &nodeIndex{compare: f.Compare}
		}
	}
	return all
}

func (all nodeIndexes) clear() {
	for _, x := range all {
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
	return byCreation(a.Created, a.UUID, b.Created, b.UUID) < 0
}

// current is the index with every change that the replica has applied; nil = commits outran the build.
func (x *nodeIndex) current(cfg *Config) *btree.BTreeG[*node.Node] {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.expiry == nil {
		x.expiry = time.AfterFunc(indexIdle, x.clear)
	}
	x.expiry.Reset(indexIdle)
	if x.tree == nil || !x.catchUp(cfg) {
		x.tree, x.snapshot, x.rev = btree.NewG(indexDegree, x.less), nil, cfg.Changes.Applied()
		cfg.Reader.Nodes(nil, func(n *node.Node) bool { x.tree.ReplaceOrInsert(n); return true })
		if !x.catchUp(cfg) {
			return nil
		}
	}
	if x.snapshot == nil {
		x.snapshot = x.tree.Clone()
	}
	return x.snapshot
}

// catchUp replays changes to the very newest one. A new tree may hold some of them already; the replay ends at the same values.
func (x *nodeIndex) catchUp(cfg *Config) bool {
	for {
		list, ok := cfg.Changes.Deltas(x.rev, math.MaxUint64, indexBatch)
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

// walkIndex yields the candidates for a page in its order, starting after its marker. It reports false if no index helps.
func (r *request) walkIndex(p *paging[node.Node], fn func(*node.Node) bool) bool {
	key, start := p.sortKey, p.after
	var probe *node.Node
	if p.compare == nil {
		if key, probe = r.indexedFilter(p); probe != nil {
			start = probe
		}
	}
	x := r.s.indexes[key]
	if r.s.cfg.Changes == nil || x == nil || key == "id" && !p.desc {
		return false
	}
	tree := x.current(&r.s.cfg)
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
	case start == nil && p.desc:
		tree.Descend(visit)
	case start == nil:
		tree.Ascend(visit)
	case p.desc:
		tree.DescendLessOrEqual(start, visit)
	default:
		tree.AscendGreaterOrEqual(start, visit)
	}
	return true
}

// indexedFilter picks a filter of a list in creation order. The probe has the wanted value and stands where the page begins.
func (r *request) indexedFilter(p *paging[node.Node]) (key string, probe *node.Node) {
	for _, name := range indexedFilters {
		value, given := r.arg(name)
		if !given || strings.Contains(value, ",") { // a list of shards
			continue
		}
		probe = &node.Node{}
		if f, _ := wire.Nodes.Field(name); f.Set(probe, value) != nil {
			continue
		}
		switch {
		case p.after != nil:
			probe.Created, probe.UUID = p.after.Created, p.after.UUID
		case p.desc:
			probe.Created = math.MaxUint64
		}
		return name, probe
	}
	return "id", nil
}
