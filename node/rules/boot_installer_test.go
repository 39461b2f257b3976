// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/flowplan"
)

// installing is a node that is asked to run an installer.
type installing struct {
	*story
	t     *testing.T
	asked node.Installer
	done  []node.Effect
}

func newInstalling(t *testing.T) *installing {
	s := &installing{story: newStory(), t: t, asked: node.Installer{Kernel: "http://k", Initrd: "http://i", Answers: []byte("answers"), Secret: "s"}}
	s.n = s.fresh("ipmi")
	s.n.Interfaces["deploy"] = "direct"
	return s
}

// send takes a message to the node, and lets all effects succeed that end without the installer.
func (s *installing) send(m node.Msg) (node.Decision, error) {
	d, err := Step(s.tick(), s.n, m)
	if err != nil || d.Node == nil {
		return d, err
	}
	s.n = d.Node
	for _, e := range d.Effects {
		if s.done = append(s.done, e); e.Kind != node.AwaitOff {
			outcome := e.Done()
			outcome.State = e.Want
			s.must(outcome)
		}
	}
	return d, nil
}

func (s *installing) must(m node.Msg) {
	s.t.Helper()
	_, err := s.send(m)
	require.NoError(s.t, err)
}

// reach starts the installation, and reports stages.
func (s *installing) reach(stages ...node.InstallStage) *installing {
	s.t.Helper()
	if !s.n.Installing() {
		s.must(node.SetProvision{Verb: node.TargetActive, Installer: &s.asked})
	}
	for _, stage := range stages {
		s.must(node.InstallerSign{Secret: "s", Stage: stage, From: "192.0.2.7"})
	}
	return s
}

// watched ends the last watch of the power state.
func (s *installing) watched(found node.PowerState) {
	s.must(node.Done{Op: s.n.Paused.ID, Count: s.n.Paused.Count, State: found})
}

func (s *installing) takeOver() {
	s.env.Self = node.Owner{Name: "c2", Incarnation: s.env.Self.Incarnation + 1}
	s.must(node.Activated{})
}

func (s *installing) acts() (acts []string) {
	for _, e := range s.done {
		if act := string(e.Act) + e.Device + e.Step.Step; act != "" {
			acts = append(acts, act)
		}
	}
	return acts
}

func TestAnInstallationSurvivesTakeoversAndBootsOnce(t *testing.T) {
	s := newInstalling(t)
	s.env.Policy.BootRetry = time.Minute
	for _, stage := range node.InstallStages[1:] {
		s.reach().takeOver()
		require.Equal(t, !stage.Reached(node.InstallRunning), s.n.OffersInstaller(), stage)
		require.Equal(t, "answers", string(s.n.Answers()))
		require.NotEmpty(t, node.SyncSkipped(s.n))
		s.reach(stage, stage)
	}
	require.Nil(t, s.n.Answers())
	s.takeOver()
	s.watched(node.PowerUnknown)
	require.Equal(t, node.WaitInstallerEnd, s.n.Paused.Waits, "the installer has not had its time")
	s.env.Now = s.env.Now.Add(s.env.Policy.InstallerSettle)
	s.must(node.Activated{})
	require.Equal(t, node.Active, s.n.ProvisionState)
	require.Equal(t, []string{"power off", "pxe", "power on", "disk", "disk", "power on"}, s.acts())
	require.True(t, s.done[len(s.done)-1].Read, "a machine that runs is left alone")
	s.must(node.InstallerSign{Secret: "s", Stage: node.InstallFinished})
}

func TestATakeoverDoesNotRepeatThePowerOnOfAnInstallerThatHasBooted(t *testing.T) { // H4
	for stage, want := range map[node.InstallStage]node.EffectKind{node.InstallAsked: node.DrivePower, node.InstallBooted: node.None} {
		s := newInstalling(t)
		s.step(node.SetProvision{Verb: node.TargetActive, Installer: &s.asked}, false)
		for s.n.Intent.Switches() != node.PowerOn {
			outcome := s.effects[len(s.effects)-1].Done()
			outcome.State = node.PowerOff
			s.step(outcome, false)
		}
		s.must(node.InstallerSign{Secret: "s", Stage: stage})
		s.takeOver()
		require.Equal(t, want, s.done[0].Kind, stage)
		require.Equal(t, node.WaitCallBack, s.n.ProvisionState, stage)
	}
}

func TestAnInstallationHasOneDeadline(t *testing.T) {
	s := newInstalling(t)
	deadline := s.env.Now.Add(s.env.Policy.InstallerTimeout)
	s.reach().env.Policy.BootRetry = time.Minute
	for _, stage := range []node.InstallStage{node.InstallAsked, node.InstallBooted} {
		s.env.Now = s.env.Now.Add(40 * time.Minute)
		s.reach(stage).takeOver()
		require.Equal(t, deadline, s.n.Paused.Till)
	}
	s.env.Now = deadline.Add(time.Second)
	s.must(node.Activated{})
	require.Equal(t, node.DeployFailed, s.n.ProvisionState)
	require.Contains(t, s.n.LastError, "it has not fetched its answer file")
	require.Equal(t, []string{"power off", "pxe", "power on", "disk"}, s.acts())
	_, err := s.send(node.InstallerSign{Secret: "s", Stage: node.InstallFinished})
	require.Equal(t, node.NotFound, kindOf(err))
}

func TestWhichPowerOffCompletesAnInstallation(t *testing.T) {
	for name, c := range map[string]struct {
		untilOff, switched bool
		stage              node.InstallStage
		want               node.State
	}{
		"the installer's":           {true, false, node.InstallRunning, node.Active},
		"one that is not asked for": {false, false, node.InstallRunning, node.WaitCallBack},
		"one before the boot":       {true, false, node.InstallAsked, node.WaitCallBack},
		"one before the answers":    {true, false, node.InstallBooted, node.WaitCallBack},
		"an operator's":             {true, true, node.InstallRunning, node.WaitCallBack},
	} {
		s := newInstalling(t)
		s.asked.UntilOff = c.untilOff
		if s.reach(c.stage); c.switched {
			s.must(node.SetPower{Target: node.PowerOff})
		}
		for range 2 {
			if s.n.Paused != nil {
				s.watched(node.PowerOff)
			}
		}
		require.Equal(t, c.want, s.n.ProvisionState, name)
	}
}

// onASwitch gives the node a network driver that moves it between networks.
func (s *installing) onASwitch() *installing {
	s.env.Facts.Drivers = maps.Clone(RealDrivers)
	s.env.Facts.Drivers["switch"] = &node.Skills{Kinds: []string{"network"}, Isolates: true, Parts: []node.HookPart{
		{At: node.BeforeRamdisk, Interface: "network", Step: "provisioning"}, {At: node.AfterRamdisk, Interface: "network", Step: "unbind"}, {At: node.BeforeInstance, Interface: "network", Step: "tenant"},
	}}
	s.n.Interfaces["network"] = "switch"
	return s
}

func TestAFailedInstallerIsSwitchedOffOnlyInOurNetwork(t *testing.T) {
	for want, s := range map[node.PowerState]*installing{node.PowerOn: newInstalling(t), node.PowerOff: newInstalling(t).onASwitch()} {
		s.reach(node.InstallRunning).must(node.InstallerSign{Secret: "s", Failure: "no disk"})
		require.Equal(t, []any{node.DeployFailed, want}, []any{s.n.ProvisionState, s.n.PowerState})
	}
}

func TestMaintenanceEndsAnInstallationOnlyIfItsCDHasYetToBootInOurNetwork(t *testing.T) { // H4
	for _, row := range []struct {
		cd, inOurs bool
		stage      node.InstallStage
		state      node.State
		power      node.PowerState
	}{
		{true, true, node.InstallOffered, node.DeployFailed, node.PowerOff},
		{true, true, node.InstallBooted, node.WaitCallBack, node.PowerOn},
		{true, false, node.InstallOffered, node.WaitCallBack, node.PowerOn},
		{false, true, node.InstallOffered, node.WaitCallBack, node.PowerOn},
	} {
		s := newInstalling(t).onASwitch().reach(row.stage)
		s.n.Paused.Inserted, s.env.Facts.Wiring.OwnPorts = row.cd, row.inOurs
		s.must(node.SetMaintenance{On: true})
		require.Equal(t, []any{row.state, row.power}, []any{s.n.ProvisionState, s.n.PowerState}, "%+v", row)
	}
}

func TestAFinishedInstallationKeepsItsPowerAndCanBeStartedAfterAFailure(t *testing.T) {
	s := newInstalling(t).onASwitch().reach(node.InstallFinished)
	for _, target := range []node.PowerState{node.PowerOff, node.Rebooting} {
		_, err := s.send(node.SetPower{Target: target})
		require.ErrorContains(t, err, "may still be writing")
	}
	s.must(node.SetProvision{Verb: "abort"})
	require.Equal(t, []any{node.DeployFailed, node.PowerOn}, []any{s.n.ProvisionState, s.n.PowerState})
	_, err := s.send(node.SetProvision{Verb: node.TargetActive, Installer: &s.asked})
	require.ErrorContains(t, err, "ferrite node provision active")
	s.done = nil
	s.must(node.SetProvision{Verb: node.TargetActive})
	require.Equal(t, node.Active, s.n.ProvisionState)
	require.Equal(t, []string{"soft power off", "unbind", "tenant", "disk", "power on"}, s.acts())
}

func TestAnInstalledSystemIsShutDownBeforeItChangesNetworks(t *testing.T) {
	s := newInstalling(t).onASwitch()
	s.reach(node.InstallFinished).env.Now = s.env.Now.Add(time.Hour)
	s.watched(node.PowerUnknown)
	require.Equal(t, []string{"power off", "provisioning", "pxe", "power on", "disk", "soft power off", "unbind", "tenant", "disk", "power on"}, s.acts())
}

func TestABMCThatRefusesTheDiskEarlyDoesNotEndTheInstallation(t *testing.T) {
	s := newInstalling(t).reach()
	s.step(node.InstallerSign{Secret: "s", Stage: node.InstallBooted}, false)
	s.step(s.effects[0].Done(), false)
	refusal := s.effects[1].Done()
	refusal.Err = "not during POST"
	s.must(refusal)
	require.Equal(t, node.WaitInstallerCall, s.n.Paused.Waits)
}

func TestAnOldRecordGetsNoInstaller(t *testing.T) { // L6
	s := newInstalling(t).reach()
	restored, err := FromBackup(s.tick(), s.n)
	require.NoError(t, err)
	require.False(t, restored.Node.OffersInstaller())
	plan := flowplan.For(s.env, restored.Node, node.SetProvision{Verb: node.TargetActive, Installer: &s.asked})
	require.ErrorContains(t, plan.Refusal(), "--reinstall")

	for _, trust := range []node.Trust{{Doubt: true, Doubted: 9}, {Down: 9}} {
		s := newInstalling(t).reach()
		s.env.Facts.Trust = trust
		d, err := s.send(node.InstallerSign{Secret: "s", Stage: node.InstallAsked})
		require.NoError(t, err)
		require.Equal(t, []any{node.InstallerWithheld{}, node.DeployFailed}, []any{d.Reply, s.n.ProvisionState})
	}
	s.env.Facts.Trust = node.Trust{Restarted: 9}
	require.True(t, s.reach(node.InstallAsked).n.OffersInstaller(), "a short restart")
}

func TestNothingButTheInstallerEndsItsWait(t *testing.T) {
	s := newInstalling(t).reach(node.InstallRunning)
	for _, m := range []node.Msg{node.Lookup{Token: "t"}, node.Heartbeat{Token: "t"}, node.InstallerSign{Secret: "other", Stage: node.InstallFinished}, node.InstallerSign{Secret: "s", Stage: node.InstallAsked}} {
		_, err := s.send(m)
		require.Error(t, err, "%#v", m)
	}
	s.must(node.SetProvision{Verb: "abort"})
	require.Equal(t, []any{node.DeployFailed, node.PowerOff}, []any{s.n.ProvisionState, s.n.PowerState}, "an abort stops the erasing")
}

func TestWhatKeepsAnInstallerFromANode(t *testing.T) {
	protect := func(s *installing) {
		s.n.Properties = map[string]any{"skip_block_devices": []any{map[string]any{"serial": "DATA1"}}}
	}
	for want, change := range map[string]func(*installing){
		"conductor c0 could take":  func(s *installing) { s.env.Facts.NoInstallers = "c0" },
		`interface is "ramdisk"`:   func(s *installing) { s.n.Interfaces["deploy"] = "ramdisk" },
		"needs a virtual CD drive": func(s *installing) { s.asked = node.Installer{ISO: "http://iso"} },
		"disable_power_off":        func(s *installing) { s.n.DisablePowerOff = true },
		"boots from a volume":      func(s *installing) { s.env.Facts.Volumes.Root = node.VolumeISCSI },
		"deploy templates": func(s *installing) {
			s.env.Facts.Templates = []node.StepSpec{{Interface: "raid", Step: "x", Priority: 1}}
		},
		"no port":                 func(s *installing) { s.env.Facts.Portless = true },
		"--allow protected-disks": protect,
	} {
		s := newInstalling(t)
		change(s)
		_, err := s.send(node.SetProvision{Verb: node.TargetActive, Installer: &s.asked})
		require.ErrorContains(t, err, want)
	}
	s := newInstalling(t)
	protect(s)
	s.asked.RiskProtected, s.env.Facts.RamdiskInvalid = true, "there is none"
	plan := flowplan.For(s.env, s.n, node.SetProvision{Verb: node.TargetActive, Installer: &s.asked})
	require.NoError(t, plan.Refusal())
	require.True(t, plan.Flows[0].Does(node.Installs) && slices.Equal(plan.Flows[0].Uses, []node.Use{node.UseInstaller}))
}
