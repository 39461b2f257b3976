// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func heldBy(holds ...node.Hold) *node.Node {
	n := &node.Node{UUID: "its-uuid"}
	for _, h := range holds {
		n.AddHold(h)
	}
	return n
}

func TestOnlyAHoldOfABatchThatAllNodesHaveIsRoutine(t *testing.T) {
	rack := node.Hold{Kind: node.HoldBatch, Reason: "switch work"}
	repair := node.Hold{Kind: node.HoldBatch, Reason: "DIMM"}
	nodes := []*node.Node{heldBy(rack, repair), heldBy(repair, rack), heldBy(rack), heldBy(node.Hold{Kind: node.HoldPower})}
	assert.Equal(t, rack, RoutineHold(nodes[:3]))
	assert.Zero(t, RoutineHold(nodes[2:]))
	assert.Zero(t, RoutineHold(nodes[2:3]), "one node shows no routine")
	assert.Zero(t, RoutineHold(nodes[:2]))
}

func TestTheNoticesOfHoldsShowNoSecretAndAskOnlyBeforeALoss(t *testing.T) {
	n := heldBy(node.Hold{Kind: node.HoldPower, Fault: node.FaultPower}, node.Hold{Kind: node.HoldOperator, Reason: "https://ann:secret@tickets/1"})
	all := Maintenance{}.Notices(n, node.Meta{}, Shown{Reasons: true})
	require.Len(t, all, 2)
	assert.False(t, all[0].Asks)
	assert.True(t, all[1].Asks)
	assert.Contains(t, all[1].Text, "tickets")
	assert.NotContains(t, all[1].Text, "secret")
	assert.NotContains(t, Maintenance{}.Notices(n, node.Meta{}, Shown{})[1].Text, "tickets")
}

func TestANoticeNamesAnAuthorOnlyToThoseWhoMayKnow(t *testing.T) { // A2
	n := heldBy(node.Hold{Kind: node.HoldBatch, Author: "ann", Reason: "fan"})
	assert.Contains(t, Maintenance{}.Notices(n, node.Meta{}, Shown{Authors: true})[0].Text, "ann has set it")
	assert.Contains(t, Maintenance{}.Notices(n, node.Meta{}, Shown{})[0].Text, "somebody has set it")
}
