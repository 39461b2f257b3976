// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"maps"
	"time"

	"ferrite/node"
)

// noticeOrphans wakes releaseOrphans when a parent was deleted (n is nil), or when an orphan that was busy has changed.
func (f *Fleet) noticeOrphans(uuid string, n *node.Node) {
	if n == nil && len(f.childrenOf(uuid)) > 0 || n != nil && f.orphan(n) {
		select {
		case f.parentIndex.orphans <- struct{}{}:
		default:
		}
	}
}

func (f *Fleet) orphan(n *node.Node) bool {
	if n.ParentNode == "" {
		return false
	}
	_, exists := f.cfg.Store.Node(n.ParentNode)
	return !exists
}

// releaseOrphans clears parent_node of this conductor's nodes whose parent is gone. The deletion cannot do that, because only a node's
// owner writes it (S2). Full rounds find what a crash or an older version left behind.
func (f *Fleet) releaseOrphans(ctx context.Context) {
	for ctx.Err() == nil {
		f.parentIndex.mu.RLock()
		children := maps.Clone(f.parentIndex.parent)
		f.parentIndex.mu.RUnlock()
		for id := range children {
			if n, ok := f.cfg.Store.Node(id); ok && n.Intent == nil && f.orphan(n) && f.cfg.Wanted(n) {
				_, _ = f.Do(ctx, id, node.Meta{Rank: node.RankCommand}, node.ParentDeleted{Parent: n.ParentNode}) // the next round tries again
			}
		}
		select {
		case <-f.parentIndex.orphans:
		case <-time.After(reconcileEvery):
		case <-ctx.Done():
		}
	}
}
