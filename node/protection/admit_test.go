// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/gate"
)

func TestAPendingPowerOffStopsAFirmwareCommand(t *testing.T) { // H3
	facts := &node.Facts{Now: time.Now()}
	flash := []node.StepSpec{{Interface: "firmware", Step: "update"}}
	for _, intent := range []*node.Intent{{Verb: node.VerbService, Steps: flash}, {Verb: node.VerbPassthru}} {
		stopped := func(pending time.Duration) bool {
			n := &node.Node{ProvisionState: node.Servicing, Intent: intent, MayGoOffTill: facts.Now.Add(pending)}
			_, obstacles := Admit(facts, n, node.Effect{Kind: node.RunStep, Step: flash[0], Acts: gate.Flashes})
			return Has(obstacles, gate.GoesOff)
		}

		assert.True(t, stopped(time.Minute), intent.Verb)
		assert.False(t, stopped(-time.Minute), intent.Verb)
	}
}

// lineage is the kin of nodes of which each is the parent of the next.
type lineage []*node.Node

func (lineage) Parent(*node.Node) *node.Node        { return nil }
func (lineage) SameMachine(*node.Node) []*node.Node { return nil }
func (lineage) SameBMC(*node.Node) []*node.Node     { return nil }

func (l lineage) Children(n *node.Node) []*node.Node {
	below := l[slices.Index(l, n)+1:]
	return below[:min(len(below), 1)]
}

func TestAGrandchildInUseStopsAReboot(t *testing.T) { // H1
	top := &node.Node{UUID: "top", ProvisionState: node.Manageable, PowerState: node.PowerOn}
	child := &node.Node{UUID: "child", ParentNode: "top", ProvisionState: node.Manageable}
	grandchild := &node.Node{UUID: "grandchild", ParentNode: "child", ProvisionState: node.Manageable}
	facts := &node.Facts{Kin: lineage{top, child, grandchild}}
	obstacles := func() []Protection {
		return Obstacles(facts, top, node.SetPower{Target: node.Rebooting}, nil, gate.Operator)
	}
	assert.Empty(t, obstacles())

	grandchild.Retired, grandchild.RetiredReason = true, node.InUsePrefix
	grandchild.KeysToFields()
	assert.Equal(t, []Protection{{Kind: gate.Enrolled, Via: gate.Child, Of: grandchild}}, obstacles())
}

func TestAnUnprovenBoardBootsNoInstallerFromACD(t *testing.T) { // I5
	facts := &node.Facts{Drivers: node.Drivers{"cd": {Kinds: []string{"boot"}, BootMedia: true}, "pxe": {Kinds: []string{"boot"}}}}
	stopped := func(boot string, standing node.Standing) bool {
		n := &node.Node{
			ProvisionState: node.Deploying, Interfaces: map[string]string{"boot": boot}, Machine: &node.KnownMachine{Standing: standing},
			Intent: &node.Intent{Verb: node.VerbDeploy, Steps: []node.StepSpec{{Step: node.StepBootInstalled}}},
		}
		_, obstacles := Admit(facts, n, node.Effect{Kind: node.DrivePower, Act: node.PowerOn, Acts: gate.Starts})
		return Has(obstacles, gate.UnprovenMachine)
	}

	assert.True(t, stopped("cd", node.BoardUnproven))
	assert.False(t, stopped("cd", node.BoardAccepted))
	assert.False(t, stopped("pxe", node.BoardUnproven), "only a machine with the node's port gets that installer")
}
