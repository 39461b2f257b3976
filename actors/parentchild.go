// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"ferrite/node"
)

// parentIndex knows which nodes have a parent: few do, and a machine must not wait for a walk over all nodes before it is switched off.
type parentIndex struct {
	mu       sync.RWMutex
	parent   map[string]string          // by child
	children map[string]map[string]bool // by parent
	orphans  chan struct{}              // wakes releaseOrphans
	whole    bool                       // all nodes have been seen
}

// see updates the index for a node; parent is "" when it has none or is gone.
func (k *parentIndex) see(uuid, parent string) {
	k.mu.RLock()
	was := k.parent[uuid]
	k.mu.RUnlock()
	if was == parent {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.parent == nil {
		k.parent, k.children = map[string]string{}, map[string]map[string]bool{}
	}
	delete(k.parent, uuid)
	if delete(k.children[was], uuid); len(k.children[was]) == 0 {
		delete(k.children, was)
	}
	if parent == "" {
		return
	}
	if k.children[parent] == nil {
		k.children[parent] = map[string]bool{}
	}
	k.parent[uuid], k.children[parent][uuid] = parent, true
}

func parentOf(n *node.Node) string {
	if n == nil {
		return ""
	}
	return n.ParentNode
}

// meet indexes all nodes of the store before any of them is worked on.
func (f *Fleet) meet() {
	f.cfg.Store.Nodes(nil, func(n *node.Node) bool { f.parentIndex.see(n.UUID, n.ParentNode); return true })
	f.parentIndex.mu.Lock()
	f.parentIndex.whole = true
	f.parentIndex.mu.Unlock()
}

// childrenOf returns a node's children.
func (f *Fleet) childrenOf(uuid string) []string {
	f.parentIndex.mu.RLock()
	whole, ids := f.parentIndex.whole, slices.Sorted(maps.Keys(f.parentIndex.children[uuid]))
	f.parentIndex.mu.RUnlock()
	if !whole { // the index is not loaded yet
		f.meet()
		return f.childrenOf(uuid)
	}
	return ids
}

// childrenOn lists the children that n feeds and that are on.
func (f *Fleet) childrenOn(n *node.Node) []string {
	return slices.DeleteFunc(f.childrenOf(n.UUID), func(id string) bool {
		c, ok := f.cfg.Store.Node(id)
		return !ok || !c.Fed() || c.PowerState != node.PowerOn
	})
}

// before returns the nodes that must reach a power state before this one is switched: a child has power when its parent is on, and
// children are off before their parent is (spec power.md section 3).
func (f *Fleet) before(n *node.Node, e node.Effect) (others []string, want node.PowerState) {
	act := e.Act
	if i := n.Intent; i != nil && i.IsPowerAction() {
		act = i.Target // a reboot switches no other node
	}
	switch {
	case f.circle(n): // a cycle would deadlock
		return nil, ""
	case act == node.PowerOn && n.Fed():
		return []string{n.ParentNode}, node.PowerOn
	case act == node.PowerOff:
		for _, id := range f.childrenOf(n.UUID) {
			if c, ok := f.cfg.Store.Node(id); ok && c.Fed() && c.ParentNode == n.UUID {
				others = append(others, id)
			}
		}
		return others, node.PowerOff
	default:
		return nil, ""
	}
}

// circle reports whether a node's ancestors form a cycle.
func (f *Fleet) circle(n *node.Node) bool {
	if n.ParentNode == "" {
		return false
	}
	seen := map[string]bool{}
	for ; n != nil && !seen[n.UUID]; n, _ = f.cfg.Store.Node(n.ParentNode) {
		seen[n.UUID] = true
	}
	return n != nil
}

// kinFirst switches those nodes, before the effect takes one of the operation slots that they need, too. It reports whether the effect
// should proceed; if not, its outcome is settled.
func (f *Fleet) kinFirst(self *actor.PID, n *node.Node, e node.Effect, o *outcome) bool {
	if e.CutsPower() {
		if why := f.busyNeighbour(n); why != "" {
			d := o.msg.(node.Done)
			if e.Kind == node.DrivePower {
				d.ReadErr = why
			} else {
				d.Err, d.Lasting = why, true
			}
			o.msg = d
			f.report(n.UUID, self, o, o)
			return false
		}
	}
	if e.Kind != node.DrivePower {
		return true
	}
	others, want := f.before(n, e)
	errs := make([]error, len(others))
	var all sync.WaitGroup
	for i, id := range others {
		all.Go(func() { errs[i] = f.bring(id, want, n) })
	}
	all.Wait()
	if f.ctx.Err() != nil { // it resumes after the restart
		f.settled(o)
		return false
	}
	for i, err := range errs {
		if err != nil {
			d := o.msg.(node.Done)
			d.ReadErr = f.ofRelative(n, others[i], fmt.Sprintf("node %s must be %q first: %s", others[i], want, err),
				fmt.Sprintf("a parent or child outside this project must be %q first, and could not be switched", want))
			o.msg = d
			f.report(n.UUID, self, o, o)
			return false
		}
	}
	return true
}

// busyChild says why a descendant that n feeds must keep its power, "" = none must. A reboot of n cuts that power too.
func (f *Fleet) busyChild(n *node.Node) string {
	for _, id := range f.childrenOf(n.UUID) {
		if c, ok := f.cfg.Store.Node(id); ok && c.Fed() && c.ParentNode == n.UUID && !f.circle(c) {
			if why := cmp.Or(c.BMCBusy(), f.busyChild(c)); why != "" {
				return f.ofRelative(n, id, why, "It is outside this project and must keep its power for now")
			}
		}
	}
	return ""
}

// kinLook is how often another node is polled while its power changes.
const kinLook = 50 * time.Millisecond

// bring sets another node's power state through its owner, for the sake of the node asker.
func (f *Fleet) bring(uuid string, want node.PowerState, asker *node.Node) error {
	do := f.cfg.Do
	if do == nil {
		do = f.Do
	}
	for asked := false; ; {
		n, ok := f.cfg.Store.Node(uuid)
		switch {
		case !ok || n.PowerState == want && (n.Intent == nil || waitsForChildren(n)):
			return nil
		case asked && n.Intent == nil:
			return fmt.Errorf("it is %q: %s", n.PowerState, n.LastError)
		case asked || goes(n, want):
			if !f.runner.Sleep(kinLook) {
				return f.ctx.Err()
			}
			continue
		}
		name := asker.UUID // for the history
		if !n.MayName(asker) {
			name = "(of another project)"
		}
		ctx, cancel := context.WithTimeout(f.ctx, f.live.Load().LockRetry+time.Minute)
		_, refusal := do(ctx, uuid, node.Meta{Rank: node.RankCommand}, node.SetPower{Target: want, For: name})
		_, err := f.cfg.Store.ReadIndex(ctx) // so that this replica shows the node's open operation
		cancel()
		if n, ok = f.cfg.Store.Node(uuid); refusal != nil && (!ok || !goes(n, want)) { // else a sibling was faster
			return refusal
		}
		if err != nil {
			return err
		}
		asked = refusal == nil
	}
}

// goes reports whether a node is on its way to a power state.
func goes(n *node.Node, want node.PowerState) bool {
	return n.Intent != nil && n.Intent.IsPowerAction() && n.Intent.Target == want
}
