// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package loss

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/internal/obstacle"
	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/gate"
	"ferrite/node/protection"
)

var firstMark = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// obstructedPlan is the plan of nodes that each have their own time of maintenance, and their own child.
func obstructedPlan(nodes int, reason func(k int) string) *Plan {
	viewer := obstacle.Viewer{May: func(*policy.Rule, *node.Node) bool { return true }}
	var f Folder
	for k := range nodes {
		n := &node.Node{UUID: fmt.Sprintf("id-%04d", k), Name: fmt.Sprintf("n%04d", k), MaintenanceReason: reason(k)}
		n.Marks = []node.Mark{{Kind: gate.Maintenance, Since: firstMark.Add(time.Duration(nodes-1-k) * time.Second)}}
		child := &node.Node{UUID: fmt.Sprint("child-", k), Name: fmt.Sprint("dpu", k)}
		all := viewer.Explain([]protection.Protection{{Kind: gate.Enrolled, Via: gate.Child, Of: child}, {Kind: gate.Maintenance, Via: gate.Own, Of: n}})
		f.Add(n.Name, n.UUID, false, Loss{Refusal: all[0].Reason, Obstacles: all})
	}
	return f.Plan()
}

func TestNamesAndTimesOfObstaclesSplitNoGroup(t *testing.T) {
	groups := obstructedPlan(2000, func(k int) string { return fmt.Sprintf("id-%04d has no fan", k) }).Groups
	require.Len(t, groups, 1)
	child, own := groups[0].Obstacles[0], groups[0].Obstacles[1]
	assert.Equal(t, "Node OTHER has its power from this machine. The machine was in use when it was enrolled.", groups[0].Refusal)
	assert.Equal(t, "ferrite node set OTHER retired=false", child.Command)
	assert.Empty(t, child.Node)
	assert.Contains(t, own.Reason, "NODE has no fan")
	assert.Equal(t, "ferrite node maintenance off NODE", own.Command)
	assert.Equal(t, firstMark, own.Since)
}

func TestNodesWithUnlikeReasonsKeepAllObstaclesInFewGroups(t *testing.T) {
	groups := obstructedPlan(2000, func(k int) string { return fmt.Sprint("ticket ", k) }).Groups
	require.Len(t, groups, maxGivenReasons+1)
	rest, single := groups[0], groups[1]
	assert.Equal(t, 2000-maxGivenReasons, rest.Count)
	assert.Equal(t, "The node is in maintenance.", rest.Obstacles[1].Reason)
	assert.Contains(t, single.Refusal, "dpu0")
	assert.Equal(t, "child-0", single.Obstacles[0].Node)
	assert.Contains(t, single.Obstacles[1].Reason, "ticket 0")
	assert.Equal(t, "ferrite node maintenance off n0000", single.Obstacles[1].Command)
}

func TestAdviceThatNamesTheNodeSplitsNoGroupWithObstacles(t *testing.T) {
	viewer := obstacle.Viewer{May: func(*policy.Rule, *node.Node) bool { return true }}
	var f Folder
	for name, kind := range map[string]gate.Kind{"a1": gate.Doubt, "a2": gate.Doubt, "b": gate.Retired} {
		n := &node.Node{UUID: "id-" + name, Name: name}
		all := viewer.Explain([]protection.Protection{{Kind: kind, Via: gate.Own, Of: n}})
		f.Add(name, n.UUID, false, Loss{Refusal: "Cannot deploy " + n.UUID + ": set " + name + " first.", Obstacles: all})
	}
	groups := f.Plan().Groups
	require.Len(t, groups, 2)
	assert.Equal(t, "Cannot deploy NODE: set NODE first.", groups[0].Refusal)
	assert.Equal(t, "Cannot deploy b: set b first.", groups[1].Refusal)
}
