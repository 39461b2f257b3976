// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package protection

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
	"ferrite/node/gate"
)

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
