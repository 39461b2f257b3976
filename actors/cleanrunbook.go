// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"slices"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/persistence"
)

// cleaningRunbook looks up the runbook that the settings choose for a node's automated cleaning.
func (f *Fleet) cleaningRunbook(n *node.Node) node.CleaningRunbook {
	policy := &f.live.Load().Policy
	ident := policy.RunbookToClean(n)
	if ident == "" {
		return node.CleaningRunbook{}
	}
	uuid := strings.ToLower(ident)
	if k, ok := f.cfg.Store.Holder("runbook/" + ident); ok {
		uuid = k.ID
	}
	x, ok := persistence.One[inventory.Runbook](f.cfg.Store, uuid)
	switch {
	case !ok || !x.Public && x.PlacedOwner != "" && x.PlacedOwner != n.PlacedOwner: // A6: any project can take a free name
		return node.CleaningRunbook{Name: ident, Invalid: fmt.Sprintf(
			"its cleaning runbook %.80q does not exist, or belongs to a project that does not own the node: create it, make it public, or correct the name", ident)}
	case !x.Public && x.PlacedOwner != "" && slices.ContainsFunc(x.Steps, func(st node.StepSpec) bool { return f.beyondOwner(n, st) }):
		return node.CleaningRunbook{Name: x.Name, Invalid: fmt.Sprintf(
			"its cleaning runbook %s belongs to a project, and has a vendor step or one for a child outside that project: remove the step, or have the runbook made public", x.Name)}
	case policy.CleanRunbookTraits && !x.Fits(n):
		return node.CleaningRunbook{Name: x.Name, Invalid: fmt.Sprintf("its cleaning runbook %s wants a node with one of the traits %s: add one", x.Name, strings.Join(x.Wants(), ", "))}
	}
	return node.CleaningRunbook{Name: x.Name, Steps: x.InOrder(), DisableRamdisk: x.DisableRamdisk}
}

// beyondOwner reports whether the project that owns n would be refused a step in a request.
func (f *Fleet) beyondOwner(n *node.Node, st node.StepSpec) bool {
	return st.Interface == "vendor" || st.OnChildren && slices.ContainsFunc(f.Family.Children(n.UUID), func(id string) bool {
		child, ok := f.cfg.Store.Node(id)
		return (len(st.Children) == 0 || slices.Contains(st.Children, id)) && ok && !n.MayName(child)
	})
}
