// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// installing is a node that is asked to run an installer.
type installing struct {
	*story
	t     *testing.T
	asked Installer
	done  []Effect
}

func newInstalling(t *testing.T) *installing {
	s := &installing{story: newStory(), t: t, asked: Installer{Kernel: "http://k", Initrd: "http://i", Answers: []byte("answers"), Secret: "s"}}
	s.n = s.fresh("ipmi")
	s.n.Interfaces["deploy"] = "direct"
	return s
}

// send takes a message to the node, and lets all effects succeed that end without the installer.
func (s *installing) send(m Msg) (Decision, error) {
	d, err := Step(s.tick(), s.n, m)
	if err != nil || d.Node == nil {
		return d, err
	}
	s.n = d.Node
	for _, e := range d.Effects {
		if s.done = append(s.done, e); e.Kind != AwaitOff {
			outcome := e.Done()
			outcome.State = e.Want
			s.must(outcome)
		}
	}
	return d, nil
}

func (s *installing) must(m Msg) {
	s.t.Helper()
	_, err := s.send(m)
	require.NoError(s.t, err)
}

// reach starts the installation, and reports stages.
func (s *installing) reach(stages ...InstallStage) *installing {
	s.t.Helper()
	if !s.n.Installing() {
		s.must(SetProvision{Verb: TargetActive, Installer: &s.asked})
	}
	for _, stage := range stages {
		s.must(InstallerSign{Secret: "s", Stage: stage, From: "192.0.2.7"})
	}
	return s
}

// watched ends the last watch of the power state.
func (s *installing) watched(found PowerState) {
	s.must(Done{Op: s.n.Paused.ID, Count: s.n.Paused.Count, State: found})
}

func (s *installing) takeOver() {
	s.env.Self = Owner{Name: "c2", Incarnation: s.env.Self.Incarnation + 1}
	s.must(Activated{})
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
	for _, stage := range installStages[1:] {
		s.reach().takeOver()
		require.Equal(t, !stage.Reached(InstallRunning), s.n.OffersInstaller(), stage)
		require.Equal(t, "answers", string(s.n.Answers()))
		require.NotEmpty(t, SyncSkipped(s.n))
		s.reach(stage, stage)
	}
	require.Nil(t, s.n.Answers())
	s.takeOver()
	s.watched(PowerUnknown)
	require.Equal(t, WaitInstallerEnd, s.n.Paused.Waits, "the installer has not had its time")
	s.env.Now = s.env.Now.Add(s.env.Policy.InstallerSettle)
	s.must(Activated{})
	require.Equal(t, Active, s.n.ProvisionState)
	require.Equal(t, []string{"power off", "pxe", "power on", "disk", "disk", "power on"}, s.acts())
	require.True(t, s.done[len(s.done)-1].Read, "a machine that runs is left alone")
	s.must(InstallerSign{Secret: "s", Stage: InstallFinished})
}

func TestAnInstallationHasOneDeadline(t *testing.T) {
	s := newInstalling(t)
	deadline := s.env.Now.Add(s.env.Policy.InstallerTimeout)
	s.reach().env.Policy.BootRetry = time.Minute
	for _, stage := range []InstallStage{InstallAsked, InstallBooted} {
		s.env.Now = s.env.Now.Add(40 * time.Minute)
		s.reach(stage).takeOver()
		require.Equal(t, deadline, s.n.Paused.Till)
	}
	s.env.Now = deadline.Add(time.Second)
	s.must(Activated{})
	require.Equal(t, DeployFailed, s.n.ProvisionState)
	require.Contains(t, s.n.LastError, "it has not fetched its answer file")
	require.Equal(t, []string{"power off", "pxe", "power on", "disk"}, s.acts())
	_, err := s.send(InstallerSign{Secret: "s", Stage: InstallFinished})
	require.Equal(t, NotFound, kindOf(err))
}

func TestWhichPowerOffCompletesAnInstallation(t *testing.T) {
	for name, c := range map[string]struct {
		untilOff, switched bool
		stage              InstallStage
		want               State
	}{
		"the installer's":           {true, false, InstallRunning, Active},
		"one that is not asked for": {false, false, InstallRunning, WaitCallBack},
		"one before the boot":       {true, false, InstallAsked, WaitCallBack},
		"one before the answers":    {true, false, InstallBooted, WaitCallBack},
		"an operator's":             {true, true, InstallRunning, WaitCallBack},
	} {
		s := newInstalling(t)
		s.asked.UntilOff = c.untilOff
		if s.reach(c.stage); c.switched {
			s.must(SetPower{Target: PowerOff})
		}
		for range 2 {
			if s.n.Paused != nil {
				s.watched(PowerOff)
			}
		}
		require.Equal(t, c.want, s.n.ProvisionState, name)
	}
}

// onASwitch gives the node a network driver that moves it between networks.
func (s *installing) onASwitch() *installing {
	s.env.Facts.Drivers = maps.Clone(RealDrivers)
	s.env.Facts.Drivers["switch"] = &Skills{Kinds: []string{"network"}, Isolates: true, Parts: []HookPart{
		{BeforeRamdisk, "network", "provisioning"}, {AfterRamdisk, "network", "unbind"}, {BeforeInstance, "network", "tenant"},
	}}
	s.n.Interfaces["network"] = "switch"
	return s
}

func TestAFailedInstallerIsSwitchedOffOnlyInOurNetwork(t *testing.T) {
	for want, s := range map[PowerState]*installing{PowerOn: newInstalling(t), PowerOff: newInstalling(t).onASwitch()} {
		s.reach(InstallRunning).must(InstallerSign{Secret: "s", Failure: "no disk"})
		require.Equal(t, []any{DeployFailed, want}, []any{s.n.ProvisionState, s.n.PowerState})
	}
}

func TestAFinishedInstallationKeepsItsPowerAndCanBeStartedAfterAFailure(t *testing.T) {
	s := newInstalling(t).onASwitch().reach(InstallFinished)
	for _, target := range []PowerState{PowerOff, Rebooting} {
		_, err := s.send(SetPower{Target: target})
		require.ErrorContains(t, err, "may still be writing")
	}
	s.must(SetProvision{Verb: "abort"})
	require.Equal(t, []any{DeployFailed, PowerOn}, []any{s.n.ProvisionState, s.n.PowerState})
	_, err := s.send(SetProvision{Verb: TargetActive, Installer: &s.asked})
	require.ErrorContains(t, err, "ferrite node provision active")
	s.done = nil
	s.must(SetProvision{Verb: TargetActive})
	require.Equal(t, Active, s.n.ProvisionState)
	require.Equal(t, []string{"soft power off", "unbind", "tenant", "disk", "power on"}, s.acts())
}

func TestAnInstalledSystemIsShutDownBeforeItChangesNetworks(t *testing.T) {
	s := newInstalling(t).onASwitch()
	s.reach(InstallFinished).env.Now = s.env.Now.Add(time.Hour)
	s.watched(PowerUnknown)
	require.Equal(t, []string{"power off", "provisioning", "pxe", "power on", "disk", "soft power off", "unbind", "tenant", "disk", "power on"}, s.acts())
}

func TestABMCThatRefusesTheDiskEarlyDoesNotEndTheInstallation(t *testing.T) {
	s := newInstalling(t).reach()
	s.step(InstallerSign{Secret: "s", Stage: InstallBooted}, false)
	s.step(s.effects[0].Done(), false)
	refusal := s.effects[1].Done()
	refusal.Err = "not during POST"
	s.must(refusal)
	require.Equal(t, WaitInstallerCall, s.n.Paused.Waits)
}

func TestAnOldRecordGetsNoInstaller(t *testing.T) { // L6
	s := newInstalling(t).reach()
	restored, err := FromBackup(s.tick(), s.n)
	require.NoError(t, err)
	require.False(t, restored.Node.OffersInstaller())
	plan := PlanFor(s.env, restored.Node, SetProvision{Verb: TargetActive, Installer: &s.asked})
	require.ErrorContains(t, plan.Refusal(), "--reinstall")

	for _, trust := range []Trust{{Doubt: true, Doubted: 9}, {Down: 9}} {
		s := newInstalling(t).reach()
		s.env.Facts.Trust = trust
		d, err := s.send(InstallerSign{Secret: "s", Stage: InstallAsked})
		require.NoError(t, err)
		require.Equal(t, []any{InstallerWithheld{}, DeployFailed}, []any{d.Reply, s.n.ProvisionState})
	}
	s.env.Facts.Trust = Trust{Restarted: 9}
	require.True(t, s.reach(InstallAsked).n.OffersInstaller(), "a short restart")
}

func TestNothingButTheInstallerEndsItsWait(t *testing.T) {
	s := newInstalling(t).reach(InstallRunning)
	for _, m := range []Msg{Lookup{Token: "t"}, Heartbeat{Token: "t"}, InstallerSign{Secret: "other", Stage: InstallFinished}, InstallerSign{Secret: "s", Stage: InstallAsked}} {
		_, err := s.send(m)
		require.Error(t, err, "%#v", m)
	}
	s.must(SetProvision{Verb: "abort"})
	require.Equal(t, []any{DeployFailed, PowerOff}, []any{s.n.ProvisionState, s.n.PowerState}, "an abort stops the erasing")
}

func TestWhatKeepsAnInstallerFromANode(t *testing.T) {
	protect := func(s *installing) {
		s.n.Properties = map[string]any{"skip_block_devices": []any{map[string]any{"serial": "DATA1"}}}
	}
	for want, change := range map[string]func(*installing){
		"conductor c0 could take":  func(s *installing) { s.env.Facts.NoInstallers = "c0" },
		`interface is "ramdisk"`:   func(s *installing) { s.n.Interfaces["deploy"] = "ramdisk" },
		"needs a virtual CD drive": func(s *installing) { s.asked = Installer{ISO: "http://iso"} },
		"disable_power_off":        func(s *installing) { s.n.DisablePowerOff = true },
		"boots from a volume":      func(s *installing) { s.env.Facts.Volumes.Root = VolumeISCSI },
		"deploy templates":         func(s *installing) { s.env.Facts.Templates = []StepSpec{{Interface: "raid", Step: "x", Priority: 1}} },
		"no port":                  func(s *installing) { s.env.Facts.Portless = true },
		"--risk-protected-disks":   protect,
	} {
		s := newInstalling(t)
		change(s)
		_, err := s.send(SetProvision{Verb: TargetActive, Installer: &s.asked})
		require.ErrorContains(t, err, want)
	}
	s := newInstalling(t)
	protect(s)
	s.asked.RiskProtected, s.env.Facts.RamdiskInvalid = true, "there is none"
	plan := PlanFor(s.env, s.n, SetProvision{Verb: TargetActive, Installer: &s.asked})
	require.NoError(t, plan.Refusal())
	require.True(t, plan.Flows[0].Does(Installs) && slices.Equal(plan.Flows[0].Uses, []Use{UseInstaller}))
}
