// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAPowerOffStaysPendingUntilTheMachineIsSeenOff(t *testing.T) { // H3
	for name, c := range map[string]struct {
		target  node.PowerState
		outcome node.Done
		pending bool
	}{
		"a slow shutdown":            {node.SoftPowerOff, node.Done{Err: "still on", Taken: true, State: node.PowerOn}, true},
		"a lost answer":              {node.PowerOff, node.Done{Err: "no answer", Unknown: true}, true},
		"the first half of a reboot": {node.SoftRebooting, node.Done{Err: "no answer", Unknown: true}, true},
		"a refused command":          {node.PowerOff, node.Done{Err: "refused", State: node.PowerOn}, false},
		"a success":                  {node.SoftPowerOff, node.Done{State: node.PowerOff}, false},
	} {
		s := newStory()
		s.n = s.fresh("ipmi")
		s.n.PowerState = node.PowerOn
		s.step(node.SetPower{Target: c.target}, false)
		c.outcome.Op, c.outcome.Count = s.n.Intent.ID, s.n.Intent.Count
		s.step(c.outcome, false)
		assert.Equal(t, c.pending, s.n.MayGoOff(s.env.Now), name)
		assert.False(t, s.n.MayGoOff(s.env.Now.Add(s.env.Policy.SoftTimeout)), name)
	}
}

// onlyParent is the kin of a node that has nothing but a parent.
type onlyParent struct{ parent *node.Node }

func (k onlyParent) Parent(*node.Node) *node.Node      { return k.parent }
func (onlyParent) Children(*node.Node) []*node.Node    { return nil }
func (onlyParent) SameMachine(*node.Node) []*node.Node { return nil }
func (onlyParent) SameBMC(*node.Node) []*node.Node     { return nil }

func TestAParentsPowerOffDoesNotCompleteAnInstallation(t *testing.T) { // H6
	for name, c := range map[string]struct {
		switched time.Duration // after the child was started
		intent   *node.Intent
		want     node.State
	}{
		"it was started for the child": {switched: -2 * time.Second, want: node.Active},
		"so, by a clock that is ahead": {switched: 5 * time.Second, want: node.Active},
		"it was reset since":           {switched: time.Minute, want: node.DeployFailed},
		"it is being shut down":        {intent: &node.Intent{Verb: node.VerbPower, Target: node.SoftPowerOff}, want: node.DeployFailed},
	} {
		s := newInstalling(t)
		s.asked.UntilOff, s.n.ParentNode = true, "parent"
		s.reach(node.InstallRunning)
		switchedAt := s.n.SwitchedAt().Add(c.switched).Format(node.SwitchedAtLayout)
		s.env.Facts.Kin = onlyParent{&node.Node{UUID: "parent", Intent: c.intent, DriverInternalInfo: map[string]any{node.SwitchedAtKey: switchedAt}}}
		for s.n.Paused != nil {
			s.watched(node.PowerOff)
		}
		assert.Equal(t, c.want, s.n.ProvisionState, name)
	}
}

func TestAnOlderRecordSetsTheBootDeviceAgain(t *testing.T) { // H4, L6
	s := newInstalling(t)
	s.step(node.SetProvision{Verb: node.TargetActive, Installer: &s.asked}, false)
	for s.n.Intent.Switches() != node.PowerOn {
		s.step(node.Done{Op: s.n.Intent.ID, Count: s.n.Intent.Count, State: node.PowerOff}, false)
	}
	flashing := &step{n: s.n.Clone()}
	flashing.n.Guard.Record(node.BMCTask{Step: "firmware.update", Staged: true})
	assert.False(t, flashing.repeatsBoot(s.n.Intent), "H3")

	s.env.Facts.Trust = node.Trust{Doubted: s.n.Rev + 1}
	s.takeOver()
	require.Equal(t, []string{"power off", "pxe", "power on"}, s.acts())
}

func TestAFailedTeardownKeepsAMachineFromItsDisk(t *testing.T) { // H4
	for _, state := range []node.State{node.Deleting, node.ErrorState} {
		assert.True(t, (&node.Node{ProvisionState: state}).KeptFromDisk(), state)
	}
}

func TestAFlowKeepsAMachineFromItsDiskUntilItHasCleanedUp(t *testing.T) { // H4
	flow := &node.Intent{Verb: node.VerbService, Steps: []node.StepSpec{{Step: node.StepCleanUp}, {Interface: "firmware", Step: "update"}}}
	n := &node.Node{ProvisionState: node.Servicing, Intent: flow}
	assert.True(t, n.KeptFromDisk())
	flow.Steps = flow.Steps[1:]
	assert.False(t, n.KeptFromDisk())
}

func TestAHoldOutlastsTheDeadlineOfAnAbort(t *testing.T) {
	s := &step{env: newStory().env, n: &node.Node{ProvisionState: node.ServiceHold}}
	held := &node.Intent{Stop: true, Waits: node.WaitPerson, Till: s.env.Now.Add(abortTimeout)}
	s.wait(held)
	assert.False(t, held.Late(s.env.Now.Add(24*time.Hour)))
}

func TestAFlowWithAnAgentKeepsAMachineFromItsDiskAtEveryStep(t *testing.T) { // H4, L6
	flow := &node.Intent{Verb: node.VerbService, Agent: true, Steps: []node.StepSpec{{Interface: "power", Step: "power_off"}}}
	assert.True(t, (&node.Node{ProvisionState: node.Servicing, Intent: flow}).KeptFromDisk())
}

func TestAHeldFirstBootIsNotRetriedInOurNetwork(t *testing.T) { // H4, L6
	s := newStory()
	s.n.ProvisionState = node.WaitCallBack
	s.n.Paused = &node.Intent{Verb: node.VerbDeploy, Agent: true, Steps: []node.StepSpec{{Step: node.StepBoot}, {Step: node.StepPlan}}}
	wiring := node.Wiring{OwnPorts: true}
	assert.False(t, wiring.InOwnNetwork(s.n))
	s.n.ProvisionState = node.DeployHold
	assert.True(t, wiring.InOwnNetwork(s.n))
}

func TestAServiceThatFailsBeforeARepeatedBootStillReturnsToItsInstance(t *testing.T) { // H6
	flow := &node.Intent{
		Verb: node.VerbService, Steps: []node.StepSpec{{Step: node.StepBoot}, {Step: node.StepPlan}, {Step: node.StepBack}},
		Plan: node.Plan{Step: node.StepBoot, Parts: []string{"network.find", node.PartOff, node.PartOn, node.PartAgent}},
	}
	for _, moved := range []bool{false, true} {
		s := &step{old: &node.Node{}, n: &node.Node{ProvisionState: node.ServiceFailed}}
		s.env.Facts.Wiring.OwnPorts = moved
		s.leaveRamdisk(node.Servicing, flow, false)
		assert.Equal(t, moved, s.n.DriverInternalInfo[node.LeftInRamdiskKey] == true)
	}
}

func TestAChildsStartOutlastsThePowerOffOfItsParent(t *testing.T) { // S27
	s := newStory()
	s.n = s.fresh("ipmi")
	s.n.ParentNode = "parent"
	s.env.Facts.Kin = onlyParent{&node.Node{UUID: "parent", Copies: &node.Copies{OffTill: s.env.Now.Add(time.Minute)}}}
	d, err := Step(s.env, s.n, node.SetPower{Target: node.PowerOn})
	require.NoError(t, err)
	assert.Equal(t, time.Minute, d.Effects[0].Outlast)
}
