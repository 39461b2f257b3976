// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package allocator

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/inventory"
	"ferrite/node/protection"
	"ferrite/persistence"
)

// Changer commits a change of an allocation.
type Changer interface {
	Change(ctx context.Context, meta node.Meta, m inventory.Change) (any, error)
}

// Allocator serves the pending allocations of a store.
type Allocator struct {
	Store     persistence.Store
	Resources Changer                                                                         // ends the allocations that get no node
	Do        func(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) // asks a node's owner
	KeptOut   func() map[string]bool                                                          // the UUIDs of free nodes that are too broken; nil = none are
	GateFacts func(*node.Node) node.Facts                                                     // nil = no machine has a second node
	Logger    *slog.Logger

	free freeNodes // owned by Run
}

// Bounds of the allocator.
const (
	maxParallel   = 32              // owners that are asked at the same time
	allocateRetry = 5 * time.Second // after a round in which an owner could not be asked
	allocatorIdle = time.Minute     // without an allocation: the free nodes are forgotten
)

// Run looks for nodes until ctx ends.
func (a *Allocator) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		from := a.Store.Applied()
		left, gave := a.round(ctx)
		if left && gave { // retry the allocations that competed for a node
			continue
		}
		if err := a.wait(ctx, from, left); err != nil {
			return err
		}
	}
	return nil
}

// wait returns when a pending allocation appears after revision from, or after a pause, which is short if some are left.
func (a *Allocator) wait(ctx context.Context, from node.Rev, left bool) error {
	pause := allocatorIdle
	if left {
		pause = allocateRetry
	}
	ctx, stop := context.WithTimeout(ctx, pause)
	defer stop()
	w := a.Store.Watch(ctx, from)
	defer w.Close()
	for {
		changes, err := w.Next()
		switch {
		case ctx.Err() != nil:
			a.free = freeNodes{} // they would keep old versions of nodes in memory
			return nil
		case errors.Is(err, persistence.ErrCompacted), errors.Is(err, persistence.ErrClosed): // the next round, if any, reads them all again
			return nil
		case err != nil:
			return err
		}
		for _, c := range changes {
			if x, ok := c.Value.(*inventory.Allocation); ok && x.State == inventory.Allocating {
				return nil
			}
		}
	}
}

// round serves all pending allocations, oldest first, with one scan of the nodes for all of them. It reports whether some are left,
// and whether any got a node.
func (a *Allocator) round(ctx context.Context) (left, gave bool) {
	var waiting []*inventory.Allocation
	persistence.Each(a.Store, 0, "", func(x *inventory.Allocation) bool {
		if x.State == inventory.Allocating {
			waiting = append(waiting, x)
		}
		return true
	})
	if len(waiting) == 0 {
		return false, false
	}
	a.free.update(a.Store)
	var broken map[string]bool
	if a.KeptOut != nil {
		broken = a.KeptOut()
	}
	var (
		all   sync.WaitGroup
		slots = make(chan struct{}, maxParallel)
		mu    sync.Mutex // guards taken, left and gave
		taken = map[string]bool{}
	)
	take := func(nodes iter.Seq[*node.Node]) *node.Node { // the first node that no other allocation of this round is trying
		mu.Lock()
		defer mu.Unlock()
		for n := range nodes {
			if !taken[n.UUID] {
				taken[n.UUID] = true
				return n
			}
		}
		return nil
	}
	for _, x := range waiting {
		fits, why := a.candidates(x, broken)
		slots <- struct{}{}
		all.Go(func() {
			defer func() { <-slots }()
			got, ended := a.place(ctx, x, fits, why, take)
			mu.Lock()
			defer mu.Unlock()
			left, gave = left || !ended, gave || got
		})
	}
	all.Wait()
	return left, gave
}

// candidates returns the nodes that an allocation may get; why says what is wrong if there are none.
func (a *Allocator) candidates(x *inventory.Allocation, broken map[string]bool) (fits iter.Seq[*node.Node], why string) {
	if x.Backfill != "" {
		n, ok := a.Store.Node(x.Backfill)
		if !ok {
			return noNodes, "node " + x.Backfill + " is gone"
		}
		return slices.Values([]*node.Node{n}), ""
	}
	fits, why = a.free.ofClass(x.ResourceClass), "no available nodes match the resource class "
	if len(x.CandidateNodes) > 0 {
		fits, why = a.free.among(x.ResourceClass, x.CandidateNodes), "none of the requested nodes are available and match the resource class "
	}
	why += x.ResourceClass
	if x.Selector == "" {
		fits = a.namesakeFirst(x, fits)
	} else {
		fits = a.free.among(x.ResourceClass, x.Selected)
		why = fmt.Sprintf("no suitable node that is free matches the selector %.200q", x.Selector)
	}
	fits = where(fits, x.SuitsProject)
	if isEmpty(fits) {
		return noNodes, why
	}
	fits = where(fits, x.SuitsTraits)
	if isEmpty(fits) {
		return noNodes, "no suitable nodes have the requested traits " + strings.Join(x.Traits, ", ")
	}
	if fits = where(fits, func(n *node.Node) bool { return !broken[n.UUID] }); isEmpty(fits) {
		return noNodes, `all suitable nodes have critical health (see "ferrite node problems")`
	}
	fits = where(fits, a.hasFreeMachine)
	if isEmpty(fits) {
		return noNodes, "the machines of all suitable nodes are in use through other nodes, or are not the ones that their BMCs had before"
	}
	return fits, ""
}

// hasFreeMachine reports whether a free node has its own machine, and no other node has that in use. Other obstacles, such as doubt,
// end without a change of the node, so they do not keep it from being reserved.
func (a *Allocator) hasFreeMachine(n *node.Node) bool {
	if n.OtherMachine() != nil {
		return false
	}
	if a.GateFacts == nil {
		return true
	}
	facts := a.GateFacts(n)
	obstacles := protection.Obstacles(&facts, n, node.SetProvision{Verb: node.TargetActive}, nil, gate.Operator)
	return !slices.ContainsFunc(obstacles, func(p protection.Protection) bool { return p.Via == gate.Second })
}

// namesakeFirst puts the node that has the allocation's name before the others, if it is one of them (spec microversions.tsv, 1.79).
func (a *Allocator) namesakeFirst(x *inventory.Allocation, nodes iter.Seq[*node.Node]) iter.Seq[*node.Node] {
	k, ok := a.Store.Holder("name/" + x.Name)
	if !ok || len(x.CandidateNodes) > 0 && !slices.Contains(x.CandidateNodes, k.ID) {
		return nodes
	}
	return func(yield func(*node.Node) bool) {
		for n := range a.free.among(x.ResourceClass, []string{k.ID}) {
			if !yield(n) {
				return
			}
		}
		nodes(func(n *node.Node) bool { return n.UUID == k.ID || yield(n) })
	}
}

// place asks the owners of the fitting nodes in turn until one accepts. The allocation stays pending while other allocations hold its
// candidates, or their owners are unreachable.
func (a *Allocator) place(ctx context.Context, x *inventory.Allocation, fits iter.Seq[*node.Node], why string, take func(iter.Seq[*node.Node]) *node.Node) (got, ended bool) {
	tried, later := 0, false
	for n := take(fits); n != nil; n = take(fits) {
		tried++
		_, err := a.Do(ctx, n.UUID, node.Meta{Rank: node.RankBulk}, node.Allocate{Allocation: x.UUID, Backfill: x.Backfill != "", Traits: x.Traits})
		var refused *node.Error
		switch {
		case err == nil:
			return true, true
		case ctx.Err() != nil:
			return false, true
		case errors.As(err, &refused) && refused.Kind == node.NotFound && refused.Op == (node.Allocate{}).MsgName(): // the allocation was deleted, or already has a node
			return false, true
		case errors.As(err, &refused) && (refused.Kind == node.Unavailable || refused.Kind == node.NoHost || refused.Op == ""): // "" = the owner could not decode the request
			later = true
		default:
			why = err.Error()
		}
	}
	if later || tried == 0 && !isEmpty(fits) {
		return false, false
	}
	if tried > 1 {
		why = fmt.Sprintf("could not reserve any of %d suitable nodes", tried)
	}
	want := *x
	want.Selected = nil
	want.State, want.LastError = inventory.AllocFailed, fmt.Sprintf("Failed to process allocation %s: %s.", x.UUID, strings.TrimSuffix(why, "."))
	m := inventory.Update[inventory.Allocation]{Want: &want, Changed: []string{"state", "last_error", "selected"}}
	if _, err := a.Resources.Change(ctx, node.Meta{}, inventory.AllocationRules.Change(m)); err != nil && ctx.Err() == nil {
		a.Logger.Warn("an allocation could not be ended", "allocation", x.UUID, "error", err)
		return false, false
	}
	return false, true
}
