// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package obstacle

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/httpapi/policy"
	"ferrite/node"
	"ferrite/node/flowplan"
	"ferrite/node/gate"
)

// machine is the hardware of nodes that all have one machine.
type machine []*node.Node

func (m machine) GateFacts(*node.Node) node.Facts                { return node.Facts{Kin: m} }
func (machine) Plan(*node.Node, node.SetProvision) flowplan.Plan { return flowplan.Plan{} }
func (machine) Children(*node.Node) []*node.Node                 { return nil }
func (machine) Parent(*node.Node) *node.Node                     { return nil }
func (machine) SameBMC(*node.Node) []*node.Node                  { return nil }
func (m machine) SameMachine(n *node.Node) []*node.Node {
	return slices.DeleteFunc(slices.Clone(m), func(other *node.Node) bool { return other == n })
}

// viewer has the rights of a project's reader, or of the system's if the project is "".
func viewer(m machine, project string) *Viewer {
	who := policy.Principal{Role: policy.Reader, System: project == "", Project: project}
	return &Viewer{Hardware: m, May: func(rule *policy.Rule, n *node.Node) bool {
		return rule.Allows(who, policy.Target{Owner: n.PlacedOwner, Lessee: n.Lessee})
	}}
}

func shown(t *testing.T, list List) string {
	t.Helper()
	text, err := json.Marshal(list)
	require.NoError(t, err)
	return string(text)
}

func TestAProjectLearnsNothingOfTheNodeOfAnother(t *testing.T) { // A2, A6
	red := &node.Node{UUID: "red-uuid", Name: "red-name", PlacedOwner: "red", ProvisionState: node.Active, Suspect: true}
	blue := &node.Node{UUID: "blue-uuid", PlacedOwner: "blue", ProvisionState: node.Enroll}
	m := machine{red, blue}
	assert.Empty(t, viewer(m, "blue").List(blue).Obstacles, "it has not logged in")
	assert.Empty(t, viewer(m, "blue").Stopping(blue, gate.SwitchesOff))
	assert.Equal(t, red.UUID, viewer(m, "").List(blue).Obstacles[0].Node)

	blue.ProvisionState = node.Manageable
	list := viewer(m, "blue").List(blue)
	require.Len(t, list.Obstacles, 1, "their number is hidden too")
	assert.Equal(t, Hidden, list.Obstacles[0].Kind)
	assert.Contains(t, list.Obstacles[0].Stops, Request{"power", "power off"})
	assert.NotRegexp(t, "red-|in use|since", shown(t, list))
}

func TestALesseeGetsNoDetailsOfFieldsThatItMayNotRead(t *testing.T) {
	n := &node.Node{
		UUID: "id", PlacedOwner: "blue", Lessee: "green", ProvisionState: node.Active,
		Quarantined: "private panic", Maintenance: true, MaintenanceReason: "private error", Shared: "a note",
		Protected: true, ProtectedReason: "see http://wiki/page?token=hunter2",
		Guard:  node.Guard{RaisedFor: "private.step"},
		Intent: &node.Intent{Verb: "power", Owner: node.Owner{Name: "private-conductor"}},
	}
	owner, lessee := shown(t, viewer(nil, "blue").List(n)), shown(t, viewer(nil, "green").List(n))
	assert.Regexp(t, "private.step.*private panic.*private error.*shared_machine.*private-conductor", owner)
	assert.Regexp(t, "Do not cut the power.*quarantined.*wiki.*maintenance.*operation", lessee)
	assert.NotRegexp(t, "private|shared_machine", lessee)
	assert.NotContains(t, owner+lessee, "hunter2")
	assert.NotContains(t, owner, "node release id\"", "a release is not advised during firmware work")
}

func TestAListOfManySecondNodesIsBoundedAndKeepsTheNodesOwnObstacles(t *testing.T) {
	n := &node.Node{UUID: "id", ProvisionState: node.Manageable, Retired: true}
	var m machine
	for k := range 100 {
		m = append(m, &node.Node{UUID: fmt.Sprint("other", k), ProvisionState: node.Active})
	}
	list := viewer(m, "").List(n)
	require.Len(t, list.Obstacles, maxOfRelatives+1)
	assert.Equal(t, 100-maxOfRelatives, list.Omitted)
	assert.Equal(t, []Request{{"provision", "provide"}}, list.Obstacles[maxOfRelatives].Stops)
}

func TestAPlanCanGroupNodesWithAWrongMachine(t *testing.T) { // I3
	n := &node.Node{UUID: "u", ProvisionState: node.Manageable, Machine: &node.KnownMachine{Other: &node.OtherMachine{Note: "It reports S2."}}}
	list := viewer(machine{n}, "").List(n)
	require.NotEmpty(t, list.Obstacles)
	assert.Equal(t, gate.WrongMachine.About().Reason, list.Obstacles[0].General().Reason)
	assert.Equal(t, "It reports S2.", list.Obstacles[0].Nameless().Reason)
}

func TestAnOpenCleanUpAtTheBMCIsShown(t *testing.T) { // S18
	list := func(left ...string) List {
		n := &node.Node{UUID: "u", Name: "n1", ProvisionState: node.CleanFailed, OpenCleanUp: &node.CleanUp{}}
		for _, kind := range left {
			n.OpenCleanUp.Fail(kind, "private error")
		}
		return viewer(nil, "").List(n)
	}
	both := shown(t, list(node.LeftOn, node.LeftCD))
	assert.Regexp(t, "clean_up.*switch the machine off and eject.*ferrite node maintenance on n1", both)
	assert.NotRegexp(t, "private|stops", both)
	assert.Contains(t, shown(t, list(node.LeftCD)), "will still eject")
	assert.NotRegexp(t, "off|command", shown(t, list(node.LeftCD)))
	assert.NotContains(t, shown(t, list(node.LeftOn)), "eject")
	assert.Empty(t, list("storage").Obstacles)
}

func TestAStartThatWaitsSaysWhyAndUntilWhen(t *testing.T) { // S27
	till := time.Date(2026, 1, 1, 12, 2, 0, 0, time.UTC)
	list := func(phase string, own, ofSecondNode *node.Copies) List {
		n := &node.Node{UUID: "u", ProvisionState: node.Manageable, Copies: own}
		n.Intent = &node.Intent{Verb: node.VerbPower, Target: node.Rebooting, Phase: phase}
		second := &node.Node{UUID: "second", ProvisionState: node.Manageable, Copies: ofSecondNode}
		return viewer(machine{n, second}, "").List(n)
	}
	const waits = `late_power_off.*"until":"2026-01-01T12:02:00Z".*by 2026-01-01T12:02:00Z.*"operation"`
	assert.Regexp(t, waits, shown(t, list(node.PhaseOn, &node.Copies{OffTill: till}, nil)))
	assert.Regexp(t, waits, shown(t, list(node.PhaseReset, &node.Copies{PressTill: till}, nil)))
	assert.Regexp(t, waits, shown(t, list(node.PhaseOn, nil, &node.Copies{OffTill: till})))
	assert.NotContains(t, shown(t, list(node.PhaseOn, &node.Copies{OffTill: till}, nil)), "release")

	assert.NotContains(t, shown(t, list("off", &node.Copies{OffTill: till}, nil)), LateOff)
	assert.NotContains(t, shown(t, list(node.PhaseOn, &node.Copies{OnTill: till}, nil)), LateOff)
}
