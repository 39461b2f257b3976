// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFailedReturnToTheInstanceReportsItsVIFs(t *testing.T) { // H6
	s := newStory()
	facts := &s.env.Facts
	facts.Drivers = maps.Clone(RealDrivers)
	facts.Drivers["flat"] = &Skills{Kinds: []string{"network"}, Isolates: true, Parts: []HookPart{{BeforeInstance, "network", "enter"}}}
	facts.Wiring = Wiring{Cabled: true, OwnPorts: true, VIFs: []string{"blue"}}
	s.n = s.fresh("ipmi")
	s.n.ProvisionState, s.n.Interfaces["network"] = ServiceFailed, "flat"
	s.n.DriverInternalInfo = map[string]any{leftInRamdisk: true}

	s.step(SetProvision{Verb: "abort"}, false)
	require.Len(t, s.effects, 1)
	assert.True(t, s.n.KeptFromDisk(), "H4")
	failed := s.effects[0].Done()
	failed.Err = "refused"
	s.step(failed, false)
	assert.True(t, s.n.KeptFromDisk(), "H4")
	s.step(RepeatCleanUp{}, false)

	assert.Equal(t, []string{"blue"}, CleanUpOf(s.n.DriverInternalInfo).VIFs)
	assert.Nil(t, s.n.Intent, "the agent may still run, so nothing binds the VIF")
}

func TestAMachineWaitsInOurNetworkUntilItsFlowStartsIt(t *testing.T) { // H4
	n := &Node{ProvisionState: Cleaning, Intent: &Intent{Verb: VerbClean, Agent: true, Steps: []StepSpec{{Step: stepBoot}}}}
	assert.False(t, n.BootsAgent())
	assert.True(t, n.KeptFromDisk())
}
