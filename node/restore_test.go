// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAvailableMachineFoundRunningGoesIntoMaintenance(t *testing.T) { // L6
	power := func(target PowerState, already bool) func(*story) {
		return func(s *story) {
			s.step(SetPower{Target: target}, false)
			m := s.effects[0].Done()
			m.State, m.Already = target, already
			s.step(m, false)
		}
	}
	sync := func(hw PowerState) func(*story) {
		return func(s *story) { s.step(SyncSample{Rev: s.n.Rev, State: hw}, false) }
	}
	for name, c := range map[string]struct {
		recorded PowerState
		read     func(*story)
		running  bool
	}{
		"sync finds it on":             {PowerOff, sync(PowerOn), true},
		"sync finds it on as recorded": {PowerOn, sync(PowerOn), true},
		"sync finds it off":            {PowerOn, sync(PowerOff), false},
		"power on finds it on":         {PowerOff, power(PowerOn, true), true},
		"power on finds it off":        {PowerOff, power(PowerOn, false), false},
		"power off finds it on":        {PowerOff, power(PowerOff, false), true},
		"power off finds it off":       {PowerOff, power(PowerOff, true), false},
		"its BMC answers again": {PowerOff, func(s *story) {
			s.n.Maintenance, s.n.Fault = true, FaultPower
			s.step(RecoverySample{Rev: s.n.Rev, State: PowerOn}, false)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			s.n.PowerState = c.recorded
			d, err := FromBackup(Env{}, s.n)
			require.NoError(t, err)
			s.n = d.Node
			assert.Contains(t, s.step(SetProvision{Verb: "active"}, true), "has not been read since the restore")

			c.read(s)
			assert.Equal(t, c.running, s.n.Maintenance)
			_, err = Step(s.tick(), s.n, SetProvision{Verb: "active"})
			assert.Equal(t, c.running, err != nil, "%v", err)

			s.step(SetMaintenance{}, false)
			s.n.PowerState = PowerOff
			sync(PowerOn)(s)
			assert.False(t, s.n.Maintenance, "only the first reading counts")
			assert.Equal(t, PowerOff, s.n.TargetPowerState, "later readings are enforced again")
		})
	}
}

func TestFailedTearDownKeepsItsError(t *testing.T) {
	s := newStory()
	s.n.ProvisionState, s.n.LastError = ErrorState, "why it failed"
	s.step(SyncSample{Rev: s.n.Rev, State: s.n.PowerState}, false)
	assert.Equal(t, "why it failed", s.n.LastError)
}

func TestEndOfAPowerFailureDoesNotFreeAMachineFoundRunning(t *testing.T) { // L6
	s := newStory()
	s.n.Unread, s.n.Maintenance, s.n.Fault = true, true, FaultPower
	s.step(SetPower{Target: PowerOn}, false)
	m := s.effects[0].Done()
	m.State, m.Already = PowerOn, true
	s.step(m, false)
	s.step(RecoverySample{Rev: s.n.Rev, State: PowerOn}, false)
	assert.True(t, s.n.Maintenance)
	assert.Contains(t, s.n.MaintenanceReason, "found running")
}

func TestARestoreRemembersACallThatMayHaveBoundAPort(t *testing.T) { // S18, H4
	n := &Node{ProvisionState: Cleaning, Intent: &Intent{
		Verb: VerbClean, Agent: true, Steps: []StepSpec{{Step: stepBoot}}, Part: 1, Plan: Plan{stepBoot, 1, []string{"network.enter", partNet, partOn, partAgent}},
	}}
	d, err := FromBackup(Env{}, n)
	require.NoError(t, err)
	_, err = Step(Env{Facts: Facts{PowerTargets: []PowerState{Rebooting}}}, d.Node, SetPower{Target: Rebooting})
	require.ErrorIs(t, err, ErrNotCleanedUp)
}

func TestDoubtHoldsARebootThatHasOnlyBegunToPrepare(t *testing.T) { // L6
	n := &Node{Intent: &Intent{Verb: VerbPower, Target: Rebooting, Steps: []StepSpec{{Step: stepPowerOn}}}}
	held := func(e Effect) bool {
		facts := Facts{Trust: Trust{Doubt: true}}
		e.Acts = facts.Drivers.effectActs(n, n.Intent, e)
		_, obstacles := facts.Admit(n, e)
		return HeldByDoubt(obstacles)
	}
	require.True(t, held(Effect{Kind: RunStep}))
	n.Intent.Target = PowerOn
	require.False(t, held(Effect{Kind: RunStep}))
	require.True(t, held(Effect{Kind: SetBoot}))
}
