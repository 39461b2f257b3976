// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Wherever a flow stands when its record is saved, the restored or recovered node commands nothing until a person asks (L6).
func TestOldRecordsStartNothing(t *testing.T) {
	open := 0
	for seed := range uint64(12) {
		w := &flowWalk{story: newStory(), t: t, random: rand.New(rand.NewPCG(seed, 1))}
		w.env.Facts.Drivers, w.env.Facts.Findings = maps.Clone(RealDrivers), &Findings{}
		maps.Copy(w.env.Facts.Drivers, MoreDrivers)
		w.n = w.fresh("ipmi")
		w.n.ProvisionState = Manageable
		maps.Copy(w.n.Interfaces, map[string]string{"deploy": "direct", "inspect": "agent", "rescue": "agent"})
		for range 250 {
			w.act()
			env := w.env
			env.Self.Incarnation++
			restored, err := FromBackup(Env{Now: env.Now}, w.n)
			require.NoError(t, err)
			env.Facts.Outdated = true
			recovered, err := Step(env, w.n, Activated{})
			require.NoError(t, err)
			for _, d := range []Decision{restored, recovered} {
				if w.n.Intent != nil || w.n.Paused != nil {
					open++
					w.must(d.Node.LastError != "" && len(d.History) > 0, "open work ends without a reason")
				}
				w.must(len(d.Effects) == 0 && d.Node.Intent == nil, "an operation goes on")
				w.staysIdle(d.Node)
			}
		}
	}
	assert.Greater(t, open, 1000)
}

// staysIdle sends a node everything that comes without a person's request.
func (w *flowWalk) staysIdle(n *Node) {
	env, state := w.env, n.ProvisionState
	env.Self.Incarnation += 2
	other := map[PowerState]PowerState{PowerOn: PowerOff}[n.PowerState]
	if other == "" {
		other = PowerOn
	}
	for _, m := range []Msg{
		Activated{},
		SetMaintenance{},
		Lookup{Token: "t"},
		Heartbeat{Callback: "https://192.0.2.10:9999", Token: "t"},
		ContinueInspection{},
		Activated{},
		SyncSample{Rev: n.Rev, State: other},
	} {
		env.Now = env.Now.Add(24 * time.Hour)
		d, err := Step(env, n, m)
		if err != nil || d.Node == nil {
			continue
		}
		n = d.Node
		w.must(n.Intent == nil && n.ProvisionState == state, m.MsgName()+" continues the work")
		for _, e := range d.Effects {
			w.must(!Commands(e), m.MsgName()+" commands the machine")
		}
	}
}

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

// Wherever an update stands when its record is saved, the restored node is guarded for it (S17). Version 0.2.0 recorded no task.
func TestGuardSurvivesARestore(t *testing.T) {
	guarded := 0
	for seed := range uint64(20) {
		w := &flashWalk{flowWalk: flowWalk{story: newStory(), t: t, random: rand.New(rand.NewPCG(seed, 1)), unwiped: true}}
		w.env.Facts.Drivers = maps.Clone(RealDrivers)
		w.env.Facts.Drivers["redfish"] = &flashSkills
		w.n = w.fresh("ipmi")
		w.n.ProvisionState = Manageable
		maps.Copy(w.n.Interfaces, map[string]string{"deploy": "direct", "firmware": "redfish", "boot": "ipxe"})
		for range 300 {
			if w.act(); !w.writing && !w.staged {
				continue
			}
			older := w.n.Clone()
			if older.runningFlow() != nil {
				older.DriverInternalInfo = Without(older.DriverInternalInfo, BMCTaskKey)
			}
			for _, n := range []*Node{w.n, older} {
				d, err := FromBackup(Env{Now: w.env.Now}, n)
				require.NoError(t, err)
				w.must(d.Node.Guarded() != "" && d.Node.Maintenance && len(d.Effects) == 0, "the restore has dropped the guard")
				guarded++
			}
		}
	}
	assert.Greater(t, guarded, 200)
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
