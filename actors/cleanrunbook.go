// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"fmt"
	"strings"

	"ferrite/inventory"
	"ferrite/node"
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
	case !ok:
		return node.CleaningRunbook{Name: ident, Invalid: fmt.Sprintf("its cleaning runbook %.80q does not exist: create it, or correct the name", ident)}
	case policy.CleanRunbookTraits && !x.Fits(n):
		return node.CleaningRunbook{Name: x.Name, Invalid: fmt.Sprintf("its cleaning runbook %s wants a node with one of the traits %s: add one", x.Name, strings.Join(x.Wants(), ", "))}
	}
	return node.CleaningRunbook{Name: x.Name, Steps: x.InOrder(), DisableRamdisk: x.DisableRamdisk}
}
