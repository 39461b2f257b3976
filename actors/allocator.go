// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"ferrite/inventory"
	"ferrite/node"
	"ferrite/notify"
	"ferrite/persistence"
)

// Allocator finds nodes for the allocations that want one. One conductor of a cluster runs it, so that no two look for the same node; what it
// leaves undone when it dies stands in the log, and the next one goes on with it.
type Allocator struct {
	Store     persistence.Store
	Resources *Resources
	Do        func(ctx context.Context, uuid string, meta node.Meta, m node.Msg) (any, error) // asks a node's owner
	Logger    *slog.Logger
}

// Bounds of the allocator.
const (
	atOnce        = 32              // owners that are asked at the same time
	allocateRetry = 5 * time.Second // after a round in which an owner could not be asked
)

// Run looks for nodes until ctx ends.
func (a *Allocator) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		from := a.Store.Applied()
		left, gave := a.round(ctx)
		if left && gave { // what was wanted by several is seen again
			continue
		}
		if err := a.wait(ctx, from, left); err != nil {
			return err
		}
	}
	return nil
}

// wait ends when an allocation that wants a node has come since from, and after a pause if some are left.
func (a *Allocator) wait(ctx context.Context, from node.Rev, left bool) error {
	if left {
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(ctx, allocateRetry)
		defer stop()
	}
	w := a.Store.Watch(ctx, from)
	defer w.Close()
	for {
		changes, err := w.Next()
		switch {
		case ctx.Err() != nil, errors.Is(err, persistence.ErrCompacted), errors.Is(err, persistence.ErrClosed): // all are read again, if there is a next time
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

// round serves all that wait, oldest first, with one look at the nodes for all of them. It reports whether some are left, and whether any got
// a node.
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
	free := map[string][]*node.Node{} // by resource class
	a.Store.Nodes(nil, func(n *node.Node) bool {
		if node.Free(n) {
			free[n.ResourceClass] = append(free[n.ResourceClass], n)
		}
		return true
	})
	for _, nodes := range free { // so that a node that fails does not stand in everybody's way
		rand.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	}
	var (
		all   sync.WaitGroup
		slots = make(chan struct{}, atOnce)
		mu    sync.Mutex // guards taken, left and gave
		taken = map[string]bool{}
	)
	take := func(nodes []*node.Node) *node.Node { // the first that nobody else of this round tries
		mu.Lock()
		defer mu.Unlock()
		for _, n := range nodes {
			if !taken[n.UUID] {
				taken[n.UUID] = true
				return n
			}
		}
		return nil
	}
	for _, x := range waiting {
		fits, why := a.fitting(x, free[x.ResourceClass])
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

// fitting are the nodes that an allocation may get; why says what is wrong if there are none.
func (a *Allocator) fitting(x *inventory.Allocation, free []*node.Node) (fits []*node.Node, why string) {
	if x.Backfill != "" {
		n, ok := a.Store.Node(x.Backfill)
		if !ok {
			return nil, "node " + x.Backfill + " is gone"
		}
		return []*node.Node{n}, ""
	}
	if project := x.PlacedOwner; project != "" {
		free = slices.DeleteFunc(slices.Clone(free), func(n *node.Node) bool { return n.PlacedOwner != project && n.Lessee != project })
	}
	fits = free
	if len(fits) == 0 {
		why = "no available nodes match the resource class " + x.ResourceClass
	}
	if len(x.CandidateNodes) > 0 {
		by := make(map[string]*node.Node, len(free))
		for _, n := range free {
			by[n.UUID] = n
		}
		fits = nil
		for _, id := range x.CandidateNodes {
			if n := by[id]; n != nil {
				fits = append(fits, n)
			}
		}
		if len(fits) == 0 {
			why = "none of the requested nodes are available and match the resource class " + x.ResourceClass
		}
	}
	if len(x.Traits) > 0 && len(fits) > 0 {
		fits = slices.DeleteFunc(slices.Clone(fits), func(n *node.Node) bool {
			return slices.ContainsFunc(x.Traits, func(t string) bool { return !slices.Contains(n.Traits, t) })
		})
		if len(fits) == 0 {
			why = "no suitable nodes have the requested traits " + strings.Join(x.Traits, ", ")
		}
	}
	return fits, why
}

// place asks the owners of the fitting nodes, one after the other, until one gives his. It has not ended while others have the nodes that it
// could get, or their owners cannot be asked.
func (a *Allocator) place(ctx context.Context, x *inventory.Allocation, fits []*node.Node, why string, take func([]*node.Node) *node.Node) (got, ended bool) {
	tried, later := 0, false
	for n := take(fits); n != nil; n = take(fits) {
		tried++
		_, err := a.Do(ctx, n.UUID, node.Meta{Rank: node.RankBulk}, node.Allocate{Allocation: x.UUID, Backfill: x.Backfill != ""})
		var refused *node.Error
		switch {
		case err == nil:
			return true, true
		case ctx.Err() != nil:
			return false, true
		case errors.As(err, &refused) && refused.Kind == node.NotFound && refused.Op == (node.Allocate{}).MsgName(): // it was withdrawn, or has one
			return false, true
		case errors.As(err, &refused) && (refused.Kind == node.Unavailable || refused.Kind == node.NoHost || refused.Op == ""): // "" = an older version, which does not know the request
			later = true
		default:
			why = err.Error()
		}
	}
	if later || tried == 0 && len(fits) > 0 {
		return false, false
	}
	if tried > 1 {
		why = fmt.Sprintf("could not reserve any of %d suitable nodes", tried)
	}
	want := *x
	want.State, want.LastError = inventory.AllocFailed, fmt.Sprintf("Failed to process allocation %s: %s.", x.UUID, strings.TrimSuffix(why, "."))
	m := inventory.Update[inventory.Allocation]{Want: &want, Changed: []string{"state", "last_error"}}
	if _, err := a.Resources.silent().Change(ctx, node.Meta{}, inventory.AllocationRules.Change(m)); err != nil && ctx.Err() == nil {
		a.Logger.Warn("an allocation could not be ended", "allocation", x.UUID, "error", err)
		return false, false
	}
	return false, true
}

// silent changes things without telling of it: Ironic tells of requests alone.
func (r *Resources) silent() *Resources {
	return &Resources{Store: r.Store, Encoder: mute{}, Logger: r.Logger}
}

type mute struct{}

func (mute) Encode(node.Notice) ([]notify.Message, error) { return nil, nil }
