// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// decoded returns a node whose record has that driver_internal_info.
func decoded(t *testing.T, internal string) *Node {
	t.Helper()
	n := &Node{UUID: "u", Maintenance: true}
	require.NoError(t, json.Unmarshal([]byte(internal), &n.DriverInternalInfo))
	n.KeysToFields()
	return n
}

func TestAnUnreadableValueStillProtects(t *testing.T) { // S17, S18
	for _, task := range []string{`{}`, `"busy"`, `7`, `[]`, `{"step":1,"booted_at":"noon","staged":"yes","earlier":[3]}`} {
		n := decoded(t, `{"bmc_task":`+task+`}`)
		assert.NotEmpty(t, n.Guarded(), task)
		assert.True(t, n.guardsSync(), task)
		assert.True(t, n.Guard.Raise(), task)
		assert.False(t, n.Guard.Raise(), "%s is announced twice", task)
	}
	assert.NotEmpty(t, decoded(t, `{"unfinished_bmc_task":true}`).Guarded())
	assert.False(t, decoded(t, `{"bmc_task":null,"unfinished_bmc_task":null}`).HasTypedInfo())

	n := decoded(t, `{"open_clean_up":{"since":"noon","wait":5,"unanswered_write":"op/1","ports_may_be_bound":true},"installer":{"stage":"booted","timeout":5}}`)
	assert.NotEmpty(t, n.SwitchBusy())
	assert.True(t, Wiring{}.InOwnNetwork(n))
	assert.Equal(t, InstallBooted, n.Installer.Stage)
}

func TestInternalInfoFollowsEachChangeOfADecodedNode(t *testing.T) {
	const stored = `{"a":1,"bmc_task":{"step":"s"},"open_clean_up":{"since":"2026-01-01T00:00:00Z","ports_may_be_bound":true}}`
	n := decoded(t, stored)
	assert.Equal(t, map[string]any{"a": 1.0}, n.DriverInternalInfo)
	assert.Zero(t, testing.AllocsPerRun(10, func() { n.InternalInfo() }))

	for key, change := range map[string]func(*Node){
		"a":                   func(n *Node) { n.DriverInternalInfo = With(n.DriverInternalInfo, "a", 2) },
		"bmc_task":            func(n *Node) { n.Guard.NoteBoot(time.Unix(1, 0)) },
		"unfinished_bmc_task": func(n *Node) { n.Guard.Raise() },
		"installer":           Installation{Stage: InstallOffered}.KeepIn,
		"open_clean_up":       func(n *Node) { CleanUp{}.KeepIn(n, time.Time{}) },
	} {
		changed := n.Clone()
		change(changed)
		assert.NotEqual(t, n.InternalInfo()[key], changed.InternalInfo()[key], key)
		assert.Equal(t, Without(n.InternalInfo(), key), Without(changed.InternalInfo(), key), key)
	}
	assert.Equal(t, decoded(t, stored), n, "a change of a clone has reached the node")
}

func TestTheStatesOfAGuard(t *testing.T) { // S17
	record := func(g *Guard) { g.Record(BMCTask{Step: "s"}) }
	raise := func(g *Guard) { g.Raise() }
	var g Guard
	for k, move := range []struct {
		do   func(*Guard)
		want GuardState
	}{
		{raise, GuardOff},
		{record, GuardRecorded},
		{(*Guard).Forget, GuardOff},
		{record, GuardRecorded},
		{raise, GuardRaised},
		{(*Guard).Lower, GuardRecorded},
		{raise, GuardRaised},
		{(*Guard).Forget, GuardNamed},
		{record, GuardRaised},
		{(*Guard).Lift, GuardOff},
	} {
		move.do(&g)
		require.Equal(t, move.want, g.State(), "move %d", k)
	}
}

func TestATaskThatIsRecordedAgainIsNoChange(t *testing.T) { // P7
	now := time.Now()
	n := &Node{}
	n.Guard.Record(BMCTask{Step: "s", Since: now, Earlier: []BMCTask{{Booted: now.In(time.FixedZone("", 3600)), Earlier: []BMCTask{}}}})
	stored := n.Clone()
	stored.FieldsToKeys()
	stored.KeysToFields()
	assert.Equal(t, n.Guard, stored.Guard)
}

func TestTheStatesOfACleanUp(t *testing.T) { // S18
	n := &Node{}
	c := CleanUp{VIFs: []string{"blue"}}
	c.Fail("storage", "down")
	c.SuspectPorts()
	c.AwaitSwitch("op/1", 1500*time.Millisecond)
	c.KeepIn(n, time.Unix(10, 5))
	assert.Equal(t, CleanUpWaits, c.State())

	c = n.CleanUp()
	c.EndWait()
	c.Fail("network", "down")
	c.FinishNetwork()
	assert.Equal(t, CleanUpRepeats, c.State())
	c.Finish("storage")
	assert.Equal(t, CleanUpUndoes, c.State())
	kept := CleanUp{
		Since: time.Unix(10, 0).UTC(), Failed: map[string]string{"storage": "down"}, Ports: true, VIFs: []string{"blue"}, Write: "op/1", Wait: 2 * time.Second,
	}
	assert.Equal(t, kept, n.CleanUp(), "a transition of the copy has reached the node")

	c.VIFs = nil
	c.KeepIn(n, time.Time{})
	assert.Nil(t, n.OpenCleanUp)
}

func TestTheStageOfAnInstallationOnlyRises(t *testing.T) { // S19
	in := Installation{Stage: InstallOffered}
	in.Reach(InstallRunning, "a")
	in.Reach(InstallBooted, "b")
	assert.Equal(t, Installation{Stage: InstallRunning, From: "a"}, in)
}
