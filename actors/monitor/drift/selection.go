// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package drift

import (
	"ferrite/node"
	"ferrite/node/inventory/baseline"
)

// Selection describes the nodes that a baseline selects now.
func (w *Watcher) Selection(b *baseline.Compiled) baseline.Selection {
	return b.Select(func(yield func(*node.Node) bool) { w.store.Nodes(nil, yield) })
}
