// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAnObserverRemembersWhatRanBeforeAnOutage(t *testing.T) { // P11
	for _, c := range []struct {
		state       node.State
		gap, listed bool
	}{{node.Active, true, true}, {node.Active, false, false}, {node.Manageable, true, false}} {
		r := installed(t, c.state)
		r.env.Policy.ForcePower = false
		r.n.PowerState = node.PowerOn

		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff, AfterGap: c.gap})
		require.Equal(t, node.PowerOff, r.n.PowerState)
		require.Equal(t, c.listed, r.n.StayedOff(), c)
	}
}

func TestAMachineThatARebootLeftOffIsStartedOrListed(t *testing.T) { // P11
	for _, c := range []struct {
		read           node.PowerState
		force, started bool
	}{{node.PowerOff, true, true}, {node.PowerOff, false, false}, {node.PowerUnknown, true, true}, {node.PowerUnknown, false, false}} {
		r := installed(t, node.Active)
		r.env.Policy.ForcePower = c.force
		r.n.PowerState = node.PowerOn

		r.send(node.SetPower{Target: node.Rebooting})
		for r.n.Intent.Phase != phaseOn {
			r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count})
		}
		r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count, Err: "refused", State: c.read})
		require.Equal(t, node.PowerOn, r.n.PowerState, "a failed request leaves the state")

		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})

		require.Equal(t, c.started, r.n.TargetPowerState == node.PowerOn, c)
		require.Equal(t, !c.started, r.n.StayedOff(), c)
	}
}

func TestARetryKeepsThePatienceOfAFailedReboot(t *testing.T) { // P11
	r := installed(t, node.Active)
	r.n.PowerState = node.PowerOn
	r.send(node.SetPower{Target: node.Rebooting})
	r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count})
	r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count, Err: "no answer", Unknown: true})

	r.send(node.SetPower{Target: node.PowerOn})
	r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count, ReadErr: "no answer"})
	for range r.env.Policy.MaxRetries + 1 {
		r.send(node.SyncSample{Rev: r.n.Rev, Failed: true, Err: "no answer"})
	}

	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	require.Equal(t, node.PowerOn, r.n.TargetPowerState)
}

func TestAChildFollowsThePowerOfItsParent(t *testing.T) { // P8, P11
	const on, off = node.PowerOn, node.PowerOff
	now := installed(t, node.Active).env.Now
	switched := func(ago time.Duration) map[string]any {
		return map[string]any{node.SwitchedAtKey: now.Add(-ago).Format(node.SwitchedAtLayout)}
	}
	late := func(state node.PowerState) *node.Overdue {
		return &node.Overdue{State: state, Till: now.Add(time.Minute)}
	}

	for name, c := range map[string]struct {
		parent node.Node
		own    map[string]any
		read   node.PowerState
		want   string
	}{
		"on":                 {parent: node.Node{PowerState: on}, read: off, want: "forced"},
		"ignoring a request": {parent: node.Node{PowerState: on, Overdue: late(off)}, read: off, want: "forced"},
		"rebooting":          {parent: node.Node{PowerState: on, TargetPowerState: on}, read: off, want: "waits"},
		"shutting down":      {parent: node.Node{PowerState: on, TargetPowerState: off}, read: off, want: "waits"},
		"owed a start":       {parent: node.Node{ProvisionState: node.Active, PowerState: on, Overdue: late(on)}, read: off, want: "waits"},
		"off":                {parent: node.Node{PowerState: off}, read: off, want: "believed"},
		"outcome unknown":    {parent: node.Node{Overdue: late(off)}, read: off, want: "believed"},
		"after its outage":   {parent: node.Node{PowerState: off, WantedPower: on}, read: off, want: "listed"},
		"in maintenance":     {parent: node.Node{PowerState: on, Maintenance: true}, read: off, want: "believed"},
		"never read":         {parent: node.Node{}, read: off, want: "believed"},
		"just started":       {parent: node.Node{PowerState: on, DriverInternalInfo: switched(time.Minute)}, read: on, want: "believed"},
		"started long ago":   {parent: node.Node{PowerState: on, DriverInternalInfo: switched(time.Hour)}, read: on, want: "believed"},
		"never switched":     {parent: node.Node{PowerState: on}, read: on, want: "forced"},
		"started before the child's power-off": {
			parent: node.Node{PowerState: on, DriverInternalInfo: switched(time.Minute)}, own: switched(time.Second), read: on, want: "forced",
		},
	} {
		r := installed(t, node.Active)
		c.parent.UUID, r.n.ParentNode = "parent", "parent"
		r.env.Facts.Kin = onlyParent{&c.parent}
		r.n.PowerState, r.n.DriverInternalInfo = map[node.PowerState]node.PowerState{on: off, off: on}[c.read], c.own

		r.send(node.SyncSample{Rev: r.n.Rev, State: c.read, AfterGap: true})

		got := "waits"
		switch {
		case r.n.Intent != nil:
			got = "forced"
		case r.n.StayedOff():
			got = "listed"
		case r.n.PowerState == c.read:
			got = "believed"
		}
		require.Equal(t, c.want, got, name)
		require.Zero(t, r.n.SyncFails, name)
	}
}

// runningChild returns an active child whose parent is off without a command of Ferrite.
func runningChild(t *testing.T) *replay {
	r := installed(t, node.Active)
	r.env.Facts.Kin = onlyParent{&node.Node{UUID: "parent", PowerState: node.PowerOff}}
	r.n.ParentNode = "parent"
	r.n.PowerState = node.PowerOn
	return r
}

func TestAChildThatWentOffWithItsParentIsBelievedOnce(t *testing.T) { // P8
	r := runningChild(t)
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	r.env.Now = r.env.Now.Add(30 * 24 * time.Hour)
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	off := r.n

	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
	require.Equal(t, node.PowerOn, r.n.PowerState)
	require.False(t, r.n.OffWithParent)

	r.n = off
	r.send(node.SetPower{Target: node.PowerOff})
	r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count})
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
	require.Equal(t, node.PowerOff, r.n.TargetPowerState, "its own power-off counts")
}

func TestAChildWhoseBMCIsSilentAfterItsParentsShutdownHasNotStayedOff(t *testing.T) { // P11
	r := runningChild(t)
	for r.n.Fault == "" {
		r.send(node.SyncSample{Rev: r.n.Rev, Failed: true, Err: "no answer"})
	}
	r.send(node.RecoverySample{Rev: r.n.Rev, State: node.PowerOff})
	require.False(t, r.n.StayedOff())

	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
	require.Equal(t, node.PowerOn, r.n.PowerState)
}

// onlyChild is the kin of a node with one child.
type onlyChild struct {
	onlyParent
	child *node.Node
}

func (k onlyChild) Children(*node.Node) []*node.Node { return []*node.Node{k.child} }

func TestAParentsCorrectionCutsNoChildInMaintenance(t *testing.T) { // P9
	for _, held := range []bool{false, true} {
		r := installed(t, node.Manageable)
		r.n.PowerState = node.PowerOff
		r.env.Facts.Kin = onlyChild{child: &node.Node{UUID: "child", ParentNode: r.n.UUID, Maintenance: held}}

		r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOn})
		require.Equal(t, held, r.n.TargetPowerState == "")
	}
}

func TestAMachineThatARestoreFailsToStartHasStayedOff(t *testing.T) { // P11, P15
	h := newHot(t)
	h.send(node.KeepOff{Reason: "no cooling"})
	h.end(false)

	h.send(node.RestorePower{})
	h.send(node.Done{Op: h.n.Intent.ID, Count: h.n.Intent.Count, ReadErr: "no answer"})
	require.Nil(t, h.n.KeptOff)
	require.True(t, h.n.StayedOff())
}

func TestARestoreDuringTheShutdownLeavesNoPowerOffWanted(t *testing.T) { // P11, P15
	h := newHot(t)
	h.send(node.KeepOff{Reason: "a false alarm", Soft: true})
	h.send(node.RestorePower{})
	h.end(true)

	h.send(node.KeepOff{Reason: "no cooling"})
	h.end(false)
	require.True(t, h.n.ReturnsAfterStop())
}

func TestOnlyTheFirstPowerOffOfAStopIsItsUsers(t *testing.T) { // S28
	for _, soft := range []bool{false, true} {
		h := newHot(t)
		h.env.Meta.RequestID = "req-1"
		h.send(node.KeepOff{Reason: "no cooling", Soft: soft})
		require.True(t, h.n.Intent.Asked())

		h.env.Meta = node.Meta{}
		refused := &node.Refusal{At: h.env.Now, Times: node.MaxRefusals}
		h.send(node.Done{Op: h.n.Intent.ID, Count: h.n.Intent.Count, ReadErr: "the login was refused", Refused: refused})
		h.send(node.RepeatOff{})
		require.NotNil(t, h.n.Intent)
		require.False(t, h.n.Intent.Asked(), "soft: %t", soft)
	}
}

func TestAParentsStopIsNoLastWordForItsChild(t *testing.T) { // P15
	for parentWants, returns := range map[node.PowerState]bool{node.PowerOn: true, node.PowerOff: false} {
		r := runningChild(t)
		r.env.Facts.Kin = onlyParent{&node.Node{UUID: "parent", KeptOff: &node.KeptOff{}, WantedPower: parentWants}}
		r.send(node.KeepOff{Reason: "no cooling", Soft: true})
		r.send(node.SetPower{Target: node.PowerOff, For: "parent"})
		require.Equal(t, returns, r.n.ReturnsAfterStop())
	}
}

// A shutdown of a parent sends its child nothing, as in Ironic. The child loses its power with it.
func TestAChildThatGoesOffWithAStoppedParentHasStayedOff(t *testing.T) { // P8, P15
	r := runningChild(t)
	r.env.Facts.Kin = onlyParent{&node.Node{UUID: "parent", PowerState: node.PowerOff, KeptOff: &node.KeptOff{}, WantedPower: node.PowerOn}}
	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	require.Nil(t, r.n.Intent)
	require.True(t, r.n.StayedOff())
}

func TestARestoreThatFailsBeforeTheStopsAnswerCanBeRepeated(t *testing.T) { // P15
	r := installed(t, node.Manageable)
	r.env.Policy.ForcePower = false
	r.n.PowerState = node.PowerOn
	r.send(node.KeepOff{Reason: "a false alarm"})
	r.send(node.RestorePower{})
	r.send(node.Done{Op: r.n.Intent.ID, Count: r.n.Intent.Count, Err: "refused", State: node.PowerOff})

	r.send(node.SyncSample{Rev: r.n.Rev, State: node.PowerOff})
	require.True(t, r.n.StayedOff())
}

func TestAStopDoesNotWatchForAStartThatWasStillWaiting(t *testing.T) { // P15, S27
	r := installed(t, node.Active)
	r.n.PowerState, r.n.Copies = node.PowerOff, &node.Copies{OffTill: r.env.Now.Add(2 * time.Minute)}
	r.send(node.SetPower{Target: node.PowerOn})
	r.send(node.KeepOff{Reason: "no cooling"})
	require.Zero(t, r.n.Copies.OnTill)
}
