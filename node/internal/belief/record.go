// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package belief

import (
	"time"

	"ferrite/node"
)

// Settle runs in every commit of an existing node, once its maintenance and its use are final. It adds what follows
// from the change, and ends what has lost its reason.
func Settle(facts *node.Facts, old, n *node.Node) {
	n.Doubted = n.Doubted && n.Unread
	settleUnwatched(facts, old, n)
	settleWanted(old, n)
	settleOffWithParent(n)
	settleSelfOffs(n)
}

// Clear empties the fields of this package.
func Clear(n *node.Node) {
	n.SyncFails = 0
	n.Overdue = nil
	n.MayGoOffTill = time.Time{}
	n.Copies = nil
	n.WantedPower = ""
	n.Unread = false
	n.Doubted = false
	n.Unproven = false
	n.Unwatched = false
	n.OffWithParent = false
}

// Same reports whether two versions of a node agree in those fields.
func Same(a, b *node.Node) bool {
	sameCommands := sameOverdue(a.Overdue, b.Overdue) && a.MayGoOffTill.Equal(b.MayGoOffTill) && a.Copies == b.Copies
	sameAge := a.Unread == b.Unread && a.Doubted == b.Doubted && a.Unwatched == b.Unwatched
	sameOutage := a.WantedPower == b.WantedPower && a.OffWithParent == b.OffWithParent
	sameRest := a.SyncFails == b.SyncFails && a.Unproven == b.Unproven
	samePast := sameCommands && sameOutage && len(a.SelfOffs()) == len(b.SelfOffs())
	return samePast && sameAge && sameRest
}

func sameOverdue(a, b *node.Overdue) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.State == b.State && a.Till.Equal(b.Till)
}
