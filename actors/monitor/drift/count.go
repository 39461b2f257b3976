// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"context"
	"time"

	"ferrite/node"
	"ferrite/node/inventory/baseline"
)

// Count is the nodes of one baseline.
type Count struct {
	Nodes  map[baseline.State]int
	Oldest time.Time // of the readings that exist
}

// pass is the revisions of the baselines and of the log at which a comparison of all nodes began.
type pass struct{ baselines, log node.Rev }

// fewChanges is the number of log entries whose nodes a request compares by itself, in a fraction of a second.
const fewChanges = 1000

// Ready reports whether at most a few nodes have yet to be compared.
func (w *Watcher) Ready() bool {
	c, last := w.catalog(), w.compared.Load()
	return len(c.set) == 0 || last != nil && last.baselines == c.rev && w.store.Applied() <= last.log+fewChanges
}

// Await compares the nodes, or waits for another call that does, until that is done or ctx ends. The work of a call that fails is not lost.
func (w *Watcher) Await(ctx context.Context) error {
	err := w.inTurn(ctx, func() {
		if !w.Ready() {
			w.count(ctx)
		}
	})
	if err != nil {
		return &node.Error{
			Op: "baseline", Kind: node.Unavailable, Outcome: node.NotDone,
			Text: "This conductor is still comparing the nodes with their baselines, after its start or a change. Try again shortly.",
		}
	}
	return nil
}

// Count counts the nodes of each baseline, and forgets the verdicts of all other nodes. It fails only when ctx ends.
func (w *Watcher) Count(ctx context.Context) (counts map[string]*Count, _ error) {
	err := w.inTurn(ctx, func() { counts = w.count(ctx) })
	return counts, err
}

func (w *Watcher) inTurn(ctx context.Context, work func()) error {
	select {
	case w.turn <- struct{}{}:
		defer func() { <-w.turn }()
		work()
	case <-ctx.Done():
	}
	return ctx.Err()
}

// count returns nil if ctx has ended.
func (w *Watcher) count(ctx context.Context) map[string]*Count {
	begin, all := w.store.Applied(), w.catalog()
	counts, selected := map[string]*Count{}, map[string]bool{}
	for _, b := range all.set {
		counts[b.Name] = &Count{Nodes: map[baseline.State]int{}}
	}
	w.store.Nodes(nil, func(n *node.Node) bool {
		selecting := all.set.Of(n)
		for _, b := range selecting {
			v, c := w.judge(n, selecting), counts[b.Name]
			selected[n.UUID] = true
			c.Nodes[v.state]++
			if at := w.readAt(n, b, v); c.Oldest.IsZero() || !at.IsZero() && at.Before(c.Oldest) {
				c.Oldest = at
			}
		}
		return len(all.set) > 0 && ctx.Err() == nil
	})
	if ctx.Err() != nil {
		return nil
	}
	w.compared.Store(&pass{baselines: all.rev, log: begin})
	w.registries.Clear()
	w.forget(selected)
	return counts
}
