// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// withDisk returns a step for a node with one disk.
func withDisk(state node.State, content node.DiskContent) *step {
	disk := node.NewDisk(map[string]any{"name": "/dev/sda", "serial": "A"})
	disk.Content = content
	n := &node.Node{ProvisionState: state, Machine: &node.KnownMachine{Disks: node.DiskList{Disks: []node.Disk{disk}}.Pack()}}
	return &step{old: n, n: n.Clone()}
}

func TestADiskIsErasedUntilASystemRuns(t *testing.T) { // D2
	after := func(change func(*node.Node)) node.DiskContent {
		s := withDisk(node.Available, node.DiskErased)
		s.keepDisks()
		require.Same(t, s.old.Machine, s.n.Machine)

		change(s.n)
		s.keepDisks()
		return s.n.KnownDisks().Unpack().Disks[0].Content
	}

	require.Equal(t, node.DiskUsed, after(func(n *node.Node) { n.ProvisionState = node.Active }))
	require.Equal(t, node.DiskErased, after(func(n *node.Node) { n.Unread = true }))
	require.Equal(t, node.DiskUsed, after(func(n *node.Node) { n.Suspect = true }))
}

func TestStepsThatMayHaveChangedTheDisks(t *testing.T) { // D3
	own := node.StepSpec{Interface: "deploy", Step: "example", Agent: true}
	after := func(state node.State, steps ...node.StepSpec) node.DiskList {
		s := withDisk(state, node.DiskUsed)
		s.allowForStep(&node.Intent{Steps: steps})
		return s.n.KnownDisks().Unpack()
	}

	require.Equal(t, node.ArraysFresh, after(node.Deploying, own, node.StepSpec{Interface: "deploy", Step: "write_image"}).Arrays)
	require.Equal(t, node.ArraysUnchanged, after(node.Deploying, own).Arrays)
	require.Equal(t, node.ArraysFresh, after(node.Cleaning, node.StepSpec{Interface: "raid", Step: "delete_configuration"}).Arrays)
	require.Equal(t, node.DiskFound, after(node.Cleaning, own).Disks[0].Content)
	require.Equal(t, node.DiskUsed, after(node.Servicing, own).Disks[0].Content)
}

func TestTheRootDiskOfAnEarlierVersionOutlastsItsInstance(t *testing.T) { // D3
	n := &node.Node{ProvisionState: node.Deleting}
	n.DriverInternalInfo = map[string]any{node.DeployedKey: node.WrittenDisk{Identity: map[string]any{"serial": "A"}}.AddTo(nil, n)}
	(&step{n: n}).clearInstance()
	require.Equal(t, node.DiskImage, n.KnownDisks().Unpack().Disks[0].Content)
}

func TestARestoreMakesNoRecordThatWouldHideTheInventory(t *testing.T) { // D2, L6
	r := installed(t, node.Active)
	root := node.WrittenDisk{Identity: map[string]any{"serial": "A"}}
	r.n.DriverInternalInfo = map[string]any{node.DeployedKey: root.AddTo(nil, r.n)}
	r.send(node.SetProvision{Verb: "deleted"})

	d, err := FromBackup(node.Env{}, r.n)
	require.NoError(t, err)
	require.Equal(t, node.ErrorState, d.Node.ProvisionState)
	require.Empty(t, d.Node.KnownDisks())
}

func TestTheHistoryNamesADiskThatLosesItsProtection(t *testing.T) { // D2
	r := installed(t, node.Active)
	r.n.Machine = withDisk(node.Active, node.DiskUsed).n.Machine
	protect := func(entries ...any) (noted string) {
		want := &node.Node{Properties: map[string]any{"skip_block_devices": entries}}
		d, err := Step(r.env, r.n, node.UpdateNode{Base: r.n.Outer, Want: want, Changed: []string{"properties"}})
		require.NoError(t, err)
		r.n = d.Node
		for _, entry := range d.History {
			noted += entry.Event
		}
		return noted
	}

	unknown := map[string]any{"serial": "B"}
	require.Empty(t, protect(map[string]any{"serial": "A"}, unknown))
	require.Empty(t, protect(map[string]any{"name": "/dev/sda"}, unknown), "another entry protects the same disk")
	require.Regexp(t, `no longer protects /dev/sda.*serial A.*; what matches {"serial":"B"}`, protect())
}

func TestAnUndeployRemembersItsTenant(t *testing.T) { // D3
	r := installed(t, node.Active)
	r.send(node.SetProvision{Verb: "deleted"})
	require.True(t, r.n.Machine.Copy().HadTenant)
}

func TestOnlyANodeThatWouldFailEveryInstanceLeavesThePool(t *testing.T) { // D3
	held := func(change func(*node.Node)) bool {
		s := withDisk(node.Deploying, node.DiskUsed)
		s.n.InstanceUUID = "instance"
		change(s.n)
		s.learnDisks(node.Done{Err: "gone", NoRootDisk: true})
		return s.n.Maintenance
	}

	require.True(t, held(func(*node.Node) {}))
	require.False(t, held(func(n *node.Node) { n.InstanceUUID = "" }))
	require.False(t, held(func(n *node.Node) { n.Reinstalls = true }))
	require.False(t, held(func(n *node.Node) { n.AutomatedClean = new(true) }))
	require.False(t, held(func(n *node.Node) { n.InstanceInfo = map[string]any{"root_device": map[string]any{"name": "/dev/sda"}} }))
}
