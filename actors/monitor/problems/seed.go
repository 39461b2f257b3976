// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"context"
	"fmt"

	"ferrite/node"
	"ferrite/node/inventory/health"
)

// Seed records all machines as checked and well, with their event logs where the first one's is. It is for benches, whose simulated
// machines are alike: the first check reads every sensor and inventory, which a fleet does only once.
func (w *Watcher) Seed(ctx context.Context) error {
	var nodes []*node.Node
	w.Board.store.Nodes(nil, func(n *node.Node) bool {
		if w.Examiner(n) != nil {
			nodes = append(nodes, n)
		}
		return true
	})
	if len(nodes) == 0 {
		return nil
	}
	news, err := w.Examiner(nodes[0]).News(ctx, nodes[0], health.Position{})
	if err != nil {
		return fmt.Errorf("reading the first event log: %w", err)
	}
	_, err = w.Board.update(ctx, nodes, func(n *node.Node, r health.Record) (health.Record, bool) {
		r.BMC, r.Coverage, r.Log, r.Counted = w.Place(n).Controller, health.Checked, news.Position, editionOf(n)
		return r, true
	})
	return err
}
