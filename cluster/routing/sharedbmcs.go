// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"ferrite/node"
	"ferrite/node/inventory/outlets"
	"ferrite/persistence"
)

// SharedBMCs tracks which nodes share a machine (S15), whichever conductors own them. It follows the store, so that a query costs one
// look-up however many nodes there are, and keeps little more than hashes. An answer may lag a commit by the time a watcher
// needs.
type SharedBMCs struct {
	store   persistence.Store
	began   time.Time
	from    node.Rev     // up to where it was loaded
	drivers node.Drivers // that know the addresses of BMCs
	// OnChange is called for each contending node whose machine has gained or lost other such nodes; it may be nil.
	OnChange func(uuid string)
	// SweepTime is how long it takes until all nodes were read; nil = no time.
	SweepTime func() time.Duration
	// ListsOutlets reports whether commas separate outlets for a node's driver program; nil = for none.
	ListsOutlets func(*node.Node) bool

	mu     sync.RWMutex        // guards below
	where  map[uint64]uint64   // hash of the machine by hash of the node's UUID
	nodes  map[uint64]uint32   // nodes by hash of the machine
	bmcOf  map[uint64]uint64   // hash of the BMC by hash of the node's UUID
	behind map[uint64][]string // UUIDs of the nodes by hash of the BMC
	second int                 // nodes beyond the first of their machine
	twins  map[uint64][]twin   // nodes by hash of the machine, where there are several, as listed last
	stale  bool                // twins must be rebuilt
	lost   map[uint64]struct{} // nodes in power sync whose machine is not known yet

	ports     map[uint16]struct{}   // that BMCs have or had
	intruders map[string]*node.Node // by UUID

	identities identities
	outlets    outlets.Index

	reading sync.Mutex // held during readInventories; it is taken before mu
}

// NewSharedBMCs indexes all nodes in the store.
func NewSharedBMCs(s persistence.Store, drivers node.Drivers) *SharedBMCs {
	e := &SharedBMCs{store: s, drivers: drivers, began: time.Now(), where: map[uint64]uint64{}, nodes: map[uint64]uint32{}, lost: map[uint64]struct{}{}}
	e.bmcOf, e.behind = map[uint64]uint64{}, map[uint64][]string{}
	e.load()
	e.list()
	return e
}

// Run follows the store until ctx ends.
func (e *SharedBMCs) Run(ctx context.Context) error {
	for {
		err := e.follow(ctx)
		switch {
		case ctx.Err() != nil:
			return nil //nolint:nilerr // its own end
		case !errors.Is(err, persistence.ErrCompacted):
			return err
		}
		e.load()
		e.tell()
	}
}

// load reads every node again.
func (e *SharedBMCs) load() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.from = e.store.Applied()
	clear(e.nodes)
	clear(e.where)
	clear(e.lost)
	clear(e.bmcOf)
	clear(e.behind)
	e.ports, e.intruders = map[uint16]struct{}{}, map[string]*node.Node{}
	e.second, e.stale = 0, true
	e.identities = newIdentities()
	e.outlets = outlets.Index{}
	e.store.Nodes(nil, func(n *node.Node) bool {
		e.identities.put(n.UUID, n)
		e.putPlace(n.UUID, n)
		e.putOutlets(n.UUID, n)
		e.put(n.UUID, n)
		return true
	})
}

func (e *SharedBMCs) follow(ctx context.Context) error {
	w := e.store.Watch(ctx, e.from)
	defer w.Close()
	for {
		changes, err := w.Next()
		if err != nil {
			return err
		}
		var related []string
		e.mu.Lock()
		for _, c := range changes {
			if c.Key.Kind == persistence.KindNode {
				n, _ := c.Value.(*node.Node)
				e.put(c.Key.ID, n)
				e.putPlace(c.Key.ID, n)
				related = append(related, e.putOutlets(c.Key.ID, n)...)
				related = append(related, e.identities.put(c.Key.ID, n)...)
			}
		}
		stale := e.stale
		e.mu.Unlock()
		if stale {
			e.tell()
		}
		if e.OnChange != nil {
			for _, uuid := range related {
				e.OnChange(uuid)
			}
		}
	}
}

// put notes which machine a node has, nil = the node is gone. mu is held.
func (e *SharedBMCs) put(uuid string, n *node.Node) {
	id, at := xxhash.Sum64String(uuid), ""
	delete(e.lost, id)
	e.noteIntruder(uuid, n)
	if n != nil {
		if at = e.drivers.MachineOf(n); e.drivers.Lost(n) && node.SyncSkipped(n) == "" && n.LoggedIn() {
			e.lost[id] = struct{}{}
		}
	}
	var now uint64
	if at != "" {
		now = xxhash.Sum64String(at)
	}
	old, had := e.where[id]
	if had && at != "" && old == now {
		e.stale = e.stale || e.nodes[now] > 1 && !slices.Contains(e.twins[now], twinOf(n))
		return
	}
	e.moveBehind(uuid, at)
	if had {
		if e.nodes[old]--; e.nodes[old] == 0 {
			delete(e.nodes, old)
		} else {
			e.second--
			e.stale = true
		}
		delete(e.where, id)
	}
	if at != "" {
		if e.nodes[now]++; e.nodes[now] > 1 {
			e.second++
			e.stale = true
		}
		e.where[id] = now
	}
}

// moveBehind lists a node under the BMC of its new machine; "" = it has none. mu is held.
func (e *SharedBMCs) moveBehind(uuid, machine string) {
	id := xxhash.Sum64String(uuid)
	if old, had := e.bmcOf[id]; had {
		delete(e.bmcOf, id)
		e.behind[old] = slices.DeleteFunc(e.behind[old], func(listed string) bool { return listed == uuid })
		if len(e.behind[old]) == 0 {
			delete(e.behind, old)
		}
	}
	if machine != "" {
		bmc := xxhash.Sum64String(node.BMCOf(machine))
		e.bmcOf[id], e.behind[bmc] = bmc, append(e.behind[bmc], uuid)
		e.notePort(node.BMCOf(machine))
	}
}

// list rebuilds the lists of nodes that share a machine, and returns the previous lists.
func (e *SharedBMCs) list() (before map[uint64][]twin) {
	e.mu.Lock()
	defer e.mu.Unlock()
	before, e.twins, e.stale = e.twins, nil, false
	if e.second == 0 {
		return before
	}
	e.twins = map[uint64][]twin{}
	e.store.Nodes(nil, func(n *node.Node) bool {
		if at, ok := e.where[xxhash.Sum64String(n.UUID)]; ok && e.nodes[at] > 1 {
			e.twins[at] = append(e.twins[at], twinOf(n))
		}
		return true
	})
	return before
}

// tell rebuilds the lists and calls OnChange where they have changed.
func (e *SharedBMCs) tell() {
	before := e.list()
	if e.OnChange == nil {
		return
	}
	e.mu.RLock()
	after := e.twins
	e.mu.RUnlock()
	for _, lists := range []map[uint64][]twin{before, after} {
		for at := range lists {
			if was, now := contenders(before[at]), contenders(after[at]); !slices.Equal(was, now) {
				for _, t := range contenders(lists[at]) {
					e.OnChange(t.uuid)
				}
			}
		}
	}
}

// Unsure reports whether nodes may turn out to share a machine when their BMCs' host names are resolved for the first time: for a
// while after the start, where records come from a version that did not store resolved addresses.
func (e *SharedBMCs) Unsure() bool {
	if e.SweepTime == nil || time.Since(e.began) > 2*e.SweepTime() {
		return false
	}
	e.mu.RLock()
	defer e.mu.RUnlock()
	return len(e.lost) > 0
}

// Count counts the nodes whose machine another, earlier node has too.
func (e *SharedBMCs) Count() int {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.second
}
