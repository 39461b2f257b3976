// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package baseline

import (
	"iter"
	"slices"

	"ferrite/node"
	"ferrite/node/inventory"
)

// Selection is what a job must know about all nodes of its baseline, including those that it leaves alone.
type Selection struct {
	Models  []inventory.JobTarget // one node of each kind of machine
	Missing []string              // the names that the selector excludes and that no node has
}

// Selects reports whether the baseline is for a node.
func (b *Compiled) Selects(n *node.Node) bool { return b.selector != nil && b.selector.Matches(n) }

// Select walks all nodes of a cluster once.
func (b *Compiled) Select(nodes iter.Seq[*node.Node]) (s Selection) {
	if b.selector == nil {
		return s
	}
	excluded, found, kinds := b.selector.Excluded(), map[string]bool{}, map[[5]string]bool{}
	byAdapters := slices.ContainsFunc(b.Firmware, Component.meansAnyAdapter)
	for n := range nodes {
		if len(excluded) > 0 {
			found[n.Name], found[n.UUID] = true, true
		}
		h := n.Summary()
		kind := [5]string{h.Vendor, h.Model, h.BoardID, h.PartNumber}
		if byAdapters {
			kind[4] = adapterModels(h)
		}
		if !kinds[kind] && b.Selects(n) {
			kinds[kind], s.Models = true, append(s.Models, inventory.JobTarget{UUID: n.UUID, Name: n.Name})
		}
	}
	s.Missing = slices.DeleteFunc(excluded, func(name string) bool { return found[name] })
	return s
}
