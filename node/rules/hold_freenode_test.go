// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/config"
	"ferrite/node"
	"ferrite/node/rules"
)

var takeOut = node.SetProvision{Verb: "clean", Returns: true, CleanSteps: []node.StepSpec{{Interface: "bios", Step: "factory_reset"}}}

// freeNode is an available node and its conductor.
type freeNode struct {
	*node.Node
	t       *testing.T
	env     node.Env
	effects []node.Effect
	steps   []string // that have run
}

func newFreeNode(t *testing.T) *freeNode {
	n := activeRedfishNode()
	n.ProvisionState, n.PowerState = node.Available, node.PowerOff
	env := node.Env{Self: node.Owner{Name: "c1", Incarnation: 1}, ID: "op", Policy: config.Defaults(rules.RealPolicy()), Facts: node.Facts{Drivers: redfishDrivers}}
	return &freeNode{Node: n, t: t, env: env}
}

func (f *freeNode) send(m node.Msg) error {
	d, err := rules.Step(f.env, f.Node, m)
	if err == nil && d.Node != nil {
		f.Node, f.effects = d.Node, d.Effects
	}
	return err
}

// finish answers the effects of the flow. Before each answer, nothing else gets the node.
func (f *freeNode) finish(failure string) {
	for f.Intent != nil {
		require.False(f.t, node.Free(f.Node))
		claim := node.UpdateNode{Base: f.Outer, Changed: []string{"instance_uuid"}, Want: &node.Node{InstanceUUID: "i"}}
		for _, m := range []node.Msg{claim, node.Allocate{Allocation: "a"}, node.SetProvision{Verb: "active"}, node.SetProvision{Verb: "manage"}, node.SetProvision{Verb: "adopt"}} {
			require.Error(f.t, f.send(m))
		}
		f.steps = append(f.steps, f.Intent.Steps[0].Step)
		done := f.effects[0].Done()
		done.Err = failure
		require.NoError(f.t, f.send(done))
	}
}

func TestAFreeNodeIsTakenOutAndReturned(t *testing.T) { // F3
	f := newFreeNode(t)
	f.PowerState = node.PowerOn
	m := takeOut
	m.DisableRamdisk = true
	require.NoError(t, f.send(m))
	assert.Equal(t, node.Cleaning, f.ProvisionState)
	f.env.Self.Name = "c2"
	require.NoError(t, f.send(node.Activated{}))
	f.finish("")
	assert.Equal(t, node.Available, f.ProvisionState)
	assert.Equal(t, []string{"factory_reset", "power_off"}, f.steps)
	assert.Empty(t, f.TargetProvisionState)
}

func TestOnlyANodeThatWasFreeIsReturned(t *testing.T) { // F3
	t.Run("manageable", func(t *testing.T) {
		f := newFreeNode(t)
		f.ProvisionState = node.Manageable
		require.NoError(t, f.send(takeOut))
		f.finish("")
		assert.Equal(t, node.Manageable, f.ProvisionState)
	})
	t.Run("after a failure", func(t *testing.T) {
		f := newFreeNode(t)
		require.NoError(t, f.send(takeOut))
		f.finish("the BMC refuses")
		require.Equal(t, node.CleanFailed, f.ProvisionState)
		for _, m := range []node.Msg{node.SetMaintenance{}, node.SetProvision{Verb: "manage"}, takeOut} {
			require.NoError(t, f.send(m))
		}
		f.finish("")
		assert.Equal(t, node.Manageable, f.ProvisionState)
	})
	t.Run("the record may be older than the machine", func(t *testing.T) {
		f := newFreeNode(t)
		m := takeOut
		m.CleanSteps = append([]node.StepSpec{{Interface: "deploy", Step: "hold"}}, m.CleanSteps...)
		require.NoError(t, f.send(m))
		if f.Intent != nil {
			require.NoError(t, f.send(f.effects[0].Done()))
		}
		require.True(t, f.Paused.Returns)
		restored, err := rules.FromBackup(f.env, f.Node)
		require.NoError(t, err)
		assert.False(t, restored.Node.Paused.Returns)
		f.env.Facts.Trust.Doubted = f.Rev + 1
		require.NoError(t, f.send(node.Activated{}))
		assert.False(t, f.Paused.Returns)
	})
}

func TestANodeThatIsNotFreeIsNotTakenOut(t *testing.T) { // F3
	for why, change := range map[string]func(*node.Node, *node.SetProvision){
		"reserved":          func(n *node.Node, _ *node.SetProvision) { n.InstanceUUID = "i" },
		"maintenance":       func(n *node.Node, _ *node.SetProvision) { n.Maintenance = true },
		"has not been read": func(n *node.Node, _ *node.SetProvision) { n.Unread = true },
		`state "active"`:    func(n *node.Node, _ *node.SetProvision) { n.ProvisionState = node.Active },
		`state "available"`: func(_ *node.Node, m *node.SetProvision) { m.Returns = false },
		"no such image":     func(_ *node.Node, m *node.SetProvision) { m.FailFlow, m.Failure = true, "no such image" },
	} {
		f, m := newFreeNode(t), takeOut
		change(f.Node, &m)
		assert.ErrorContains(t, f.send(m), why)
	}
}
