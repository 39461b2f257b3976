// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAFailedReturnToTheInstanceReportsItsVIFs(t *testing.T) { // H6
	s := newStory()
	facts := &s.env.Facts
	facts.Drivers = maps.Clone(RealDrivers)
	facts.Drivers["flat"] = &node.Skills{Kinds: []string{"network"}, Isolates: true, Parts: []node.HookPart{{At: node.BeforeInstance, Interface: "network", Step: "enter"}}}
	facts.Wiring = node.Wiring{Cabled: true, OwnPorts: true, VIFs: []string{"blue"}}
	s.n = s.fresh("ipmi")
	s.n.ProvisionState, s.n.Interfaces["network"] = node.ServiceFailed, "flat"
	s.n.DriverInternalInfo = map[string]any{node.LeftInRamdiskKey: true}

	s.step(node.SetProvision{Verb: "abort"}, false)
	require.Len(t, s.effects, 1)
	assert.True(t, s.n.KeptFromDisk(), "H4")
	failed := s.effects[0].Done()
	failed.Err = "refused"
	s.step(failed, false)
	assert.True(t, s.n.KeptFromDisk(), "H4")
	s.step(node.RepeatCleanUp{}, false)

	assert.Equal(t, []string{"blue"}, s.n.CleanUp().VIFs)
	assert.Nil(t, s.n.Intent, "the agent may still run, so nothing binds the VIF")
}

func TestAMachineWaitsInOurNetworkUntilItsFlowStartsIt(t *testing.T) { // H4
	n := &node.Node{ProvisionState: node.Cleaning, Intent: &node.Intent{Verb: node.VerbClean, Agent: true, Steps: []node.StepSpec{{Step: node.StepBoot}}}}
	assert.False(t, n.BootsAgent())
	assert.True(t, n.KeptFromDisk())
}
