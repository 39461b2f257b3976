// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/protection"
)

func TestAvailableMachineFoundRunningGoesIntoMaintenance(t *testing.T) { // L6
	power := func(target node.PowerState, already bool) func(*story) {
		return func(s *story) {
			s.step(node.SetPower{Target: target}, false)
			m := s.effects[0].Done()
			m.State, m.Already = target, already
			s.step(m, false)
		}
	}
	sync := func(hw node.PowerState) func(*story) {
		return func(s *story) { s.step(node.SyncSample{Rev: s.n.Rev, State: hw}, false) }
	}
	for name, c := range map[string]struct {
		recorded node.PowerState
		read     func(*story)
		running  bool
	}{
		"sync finds it on":             {node.PowerOff, sync(node.PowerOn), true},
		"sync finds it on as recorded": {node.PowerOn, sync(node.PowerOn), true},
		"sync finds it off":            {node.PowerOn, sync(node.PowerOff), false},
		"power on finds it on":         {node.PowerOff, power(node.PowerOn, true), true},
		"power on finds it off":        {node.PowerOff, power(node.PowerOn, false), false},
		"power off finds it on":        {node.PowerOff, power(node.PowerOff, false), true},
		"power off finds it off":       {node.PowerOff, power(node.PowerOff, true), false},
		"its BMC answers again": {node.PowerOff, func(s *story) {
			s.n.Maintenance, s.n.Fault = true, node.FaultPower
			s.step(node.RecoverySample{Rev: s.n.Rev, State: node.PowerOn}, false)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			s.n.PowerState = c.recorded
			d, err := FromBackup(node.Env{}, s.n)
			require.NoError(t, err)
			s.n = d.Node
			assert.Contains(t, s.step(node.SetProvision{Verb: "active"}, true), "has not been read since the restore")

			c.read(s)
			assert.Equal(t, c.running, s.n.Maintenance)
			_, err = Step(s.tick(), s.n, node.SetProvision{Verb: "active"})
			assert.Equal(t, c.running, err != nil, "%v", err)

			s.step(node.SetMaintenance{EvenIfInUse: true}, false)
			s.n.PowerState = node.PowerOff
			sync(node.PowerOn)(s)
			assert.False(t, s.n.Maintenance, "only the first reading counts")
			assert.Equal(t, node.PowerOff, s.n.TargetPowerState, "later readings are enforced again")
		})
	}
}

func TestFailedTearDownKeepsItsError(t *testing.T) {
	s := newStory()
	s.n.ProvisionState, s.n.LastError = node.ErrorState, "why it failed"
	s.step(node.SyncSample{Rev: s.n.Rev, State: s.n.PowerState}, false)
	assert.Equal(t, "why it failed", s.n.LastError)
}

func TestEndOfAPowerFailureDoesNotFreeAMachineFoundRunning(t *testing.T) { // L6
	s := newStory()
	s.n.Unread, s.n.Maintenance, s.n.Fault = true, true, node.FaultPower
	s.step(node.SetPower{Target: node.PowerOn}, false)
	m := s.effects[0].Done()
	m.State, m.Already = node.PowerOn, true
	s.step(m, false)
	s.step(node.RecoverySample{Rev: s.n.Rev, State: node.PowerOn}, false)
	assert.True(t, s.n.Maintenance)
	assert.Contains(t, s.n.MaintenanceReason, "found running")
}

func TestARestoreRemembersACallThatMayHaveBoundAPort(t *testing.T) { // S18, H4
	n := &node.Node{ProvisionState: node.Cleaning, Intent: &node.Intent{
		Verb: node.VerbClean, Agent: true, Steps: []node.StepSpec{{Step: node.StepBoot}}, Part: 1, Plan: node.Plan{Step: node.StepBoot, Part: 1, Parts: []string{"network.enter", node.PartNet, node.PartOn, node.PartAgent}},
	}}
	d, err := FromBackup(node.Env{}, n)
	require.NoError(t, err)
	_, err = Step(node.Env{Facts: node.Facts{PowerTargets: []node.PowerState{node.Rebooting}}}, d.Node, node.SetPower{Target: node.Rebooting})
	require.ErrorIs(t, err, node.ErrNotCleanedUp)
}

func TestDoubtHoldsARebootThatHasOnlyBegunToPrepare(t *testing.T) { // L6
	n := &node.Node{Intent: &node.Intent{Verb: node.VerbPower, Target: node.Rebooting, Steps: []node.StepSpec{{Step: node.StepPowerOn}}}}
	held := func(e node.Effect) bool {
		facts := node.Facts{Trust: node.Trust{Doubt: true}}
		e.Acts = effectActs(&node.Policy{}, facts.Drivers, n, n.Intent, e)
		_, obstacles := protection.Admit(&facts, n, e)
		return protection.HeldByDoubt(obstacles)
	}
	require.True(t, held(node.Effect{Kind: node.RunStep}))
	n.Intent.Target = node.PowerOn
	require.False(t, held(node.Effect{Kind: node.RunStep}))
	require.True(t, held(node.Effect{Kind: node.SetBoot}))
}

func TestARestoreLetsAnUnfinishedAbortBeRepeated(t *testing.T) { // H6, L6
	n := &node.Node{ProvisionState: node.Active, Intent: &node.Intent{
		Verb: node.VerbSteps, Agent: true, Steps: []node.StepSpec{{Step: node.StepBack}},
		Plan: node.Plan{Step: node.StepBack, Parts: []string{node.PartOff, "network.enter", node.PartOn}},
	}}
	d, err := FromBackup(node.Env{}, n)
	require.NoError(t, err)
	assert.Equal(t, node.ServiceFailed, d.Node.ProvisionState)
	assert.Equal(t, true, d.Node.DriverInternalInfo[node.LeftInRamdiskKey], "so that the next abort binds the VIFs")
	assert.Equal(t, node.VerbSteps, n.Intent.Verb, "the backup's record is not changed")
}
